import { ArgumentError, InvalidOperationError } from '@litebus/core'
import type { ListPosition, MessageChange, ServiceChange } from '@litebus/core/adapter'
import { uuidV7, isAbortedStep } from '@litebus/core/internal'
import { canHandle, isWorkflow, readSituation, scheduleDigest } from '@litebus/processing/internal'
import { checkCorrection } from '../correction.ts'
import { noteOnEarlyStarts, selectEarlyStarts } from '../early-starts.ts'
import { falloutOf, relativesOf } from '../families/fallout.ts'
import { noteOnOmitted, noteOnSteps } from '../families/notes.ts'
import { warnOfRenewedFailures } from '../families/uncertain-steps.ts'
import { describeLastRun } from '../last-run.ts'
import type { Context } from '../options.ts'
import { filtersOf, listsOnlyQueued } from '../selection/select-messages.ts'
import { readRequest } from '../arguments.ts'
import type { Change, Planner } from './types.ts'
import { subjectOf } from '../subject.ts'
import { deployFirst, heldByChange } from '../workflows/changed-workflows.ts'
import { readStepRecords } from '../inbox-reads.ts'
import { matchingIds, throwRefusal, unmatchedOf, withRefusal } from '../plans.ts'

/** Messages per transaction. Each may need the mutex of its key. */
const portion = 500

const consequences: Partial<Record<Change['action'], string>> = {
  runNow:
    'A message still waits for the earlier messages of its ordering key, and for the limits of its group. In a workflow, this ends the backoff of a step, but does not end a sleep or other wait.',
  cancel:
    'Cancelled messages are kept as dead letters that block nothing. A worker that has leased such a message may run it until its next heartbeat, but cannot complete it. A workflow that becomes such a dead letter refuses all signals until it is redriven, even those with keepIfFailed.',
  skip: 'The later messages of the ordering key run without the skipped dead letter. If you redrive the dead letter later, it runs out of order.',
  purge:
    'Purged messages cannot be restored, and if one of them arrives again, it is handled as a new message. Messages that a worker has leased are not purged.',
  correct:
    'A corrected dead letter does not run until you redrive it. If other handler groups have a copy of the message, those copies are not changed.',
  endSaga:
    'Nothing is compensated, and this cannot be undone. The timeouts of the saga instance are deleted, its jobs continue, and further messages go to the late function of their step.',
  unsubscribe:
    'The unfinished messages of the subscription are cancelled, and its dead letters skipped. If you deploy a release that has the handler, the group subscribes again.',
}

/** The messages that an action changes, among those that it selects. */
const appliesTo: Partial<Record<Change['action'], string>> = {
  runNow: 'messages whose delay or backoff has not ended yet',
  cancel: 'waiting, retrying and running messages',
  skip: 'dead letters that block an ordering key',
  purge: 'messages that are not running',
}

/** The changes of which an action consists. */
interface Plan {
  readonly service?: ServiceChange
  readonly messages: readonly MessageChange[]
  /** The number of messages that the selection lists. */
  readonly listed?: number | undefined
  /** Such as what a payload search has left out. */
  readonly warnings?: readonly string[]
  readonly note?: string | undefined
  readonly refusal?: string | undefined
}

/** Plans and makes changes. */
export function changesOf(context: Context, guard: () => Promise<string | undefined>): Planner<Change> {
  const { work } = context
  const prepare = async (given: Change) => {
    const request = readRequest(given.action, given)
    const plan = await planOf(context, request)
    const subject = subjectOf(request)
    let count = 0
    for (const change of plan.messages) count += await work.preview(change)
    const countedAt = new Date((await context.timers.state()).now)
    if (count === 0 && plan.service !== undefined && (await work.preview(plan.service)) === 0)
      throw notFound(subject)
    const hasEffect = count > 0 || plan.service !== undefined
    const {
      descendants,
      notes: ofFamilies,
      cleaningUp,
      refusal: ofWorkflows,
    } = await falloutOf(context, plan.messages)
    const notes = [
      hasEffect && ofWorkflows === undefined && (cleaningUp === 0 || cleaningUp < count)
        ? consequences[request.action]
        : undefined,
      plan.note,
      ...(request.action === 'runNow' && hasEffect
        ? await noteOnEarlyStarts(context, plan.messages, count)
        : []),
      ...noteOnOmitted(
        (plan.listed ?? 0) - count,
        `this action applies only to ${String(appliesTo[request.action])}`,
      ),
      ...(plan.warnings ?? []),
      ...ofFamilies,
    ].filter((note) => note !== undefined)
    // These two could otherwise do what the guard forbids a redrive.
    const isGuarded = request.action === 'purge' || request.action === 'correct'
    const refusal = (isGuarded ? await guard() : undefined) ?? plan.refusal ?? ofWorkflows
    return {
      ...plan,
      ids: 'ids' in request ? request.ids : undefined,
      subject,
      descendants,
      cleaningUp,
      notes,
      refusal,
      countedAt,
      count: plan.service !== undefined && plan.messages.length === 0 ? 1 : count,
    }
  }
  return {
    async preview(action) {
      const { count, countedAt, descendants, cleaningUp, notes, refusal, ids, messages } =
        await prepare(action)
      const matching =
        ids && (await matchingIds([...new Set(ids)], (some) => countAmong(context, messages, some)))
      return {
        count,
        ...relativesOf([...descendants.values()]),
        ...(cleaningUp > 0 && { cleaningUp }),
        countedAt,
        ...unmatchedOf(ids, matching ?? []),
        ...withRefusal(notes, refusal),
      }
    },
    async act(action, approval) {
      const { actor, reason, limit, storedBy } = readRequest('approval', approval)
      const {
        service,
        messages,
        subject,
        descendants,
        notes,
        refusal,
        count: matching,
        countedAt,
      } = await prepare(action)
      throwRefusal(refusal)
      const note = { actor, reason, subject, actionId: uuidV7() }
      const hasChanged = service !== undefined && (await work.changeService(service, note))
      if (service !== undefined && messages.length === 0) {
        if (!hasChanged) throw notFound(subject)
        return { count: 1, notes }
      }
      // Without a bound, an action could follow a flood of new messages for ever.
      const most = limit ?? matching
      let [count, cleaningUp] = [0, 0]
      const ended: (readonly string[])[] = []
      for (const change of messages)
        for (let after: ListPosition | undefined; count < most;) {
          const { ids, next, ...more } = await work.changeMessages(
            { ...change, descendants, storedBy: storedBy ?? countedAt },
            note,
            {
              limit: Math.min(portion, most - count),
              after,
            },
          )
          count += ids.length
          cleaningUp += more.cleaningUp?.length ?? 0
          ended.push(ids.flatMap((id) => descendants.get(id) ?? []))
          if (next === undefined) break
          after = next
        }
      return { count, ...relativesOf(ended), ...(cleaningUp > 0 && { cleaningUp }), notes }
    },
  }
}

/** How many of some ids the changes of a selection by ids apply to. */
async function countAmong(
  { work }: Context,
  changes: readonly MessageChange[],
  some: readonly string[],
): Promise<number> {
  let count = 0
  for (const change of changes) {
    const ids = change.filter.ids?.filter((id) => some.includes(id)) ?? []
    if (ids.length > 0) count += await work.preview({ ...change, filter: { ...change.filter, ids } })
  }
  return count
}

async function planOf(context: Context, request: Change): Promise<Plan> {
  switch (request.action) {
    case 'correct': {
      const { action, axis = 'inbox' } = request
      const id = request.id.toLowerCase()
      const { body, notes } = await checkCorrection(context, { axis, id }, request.body)
      const steps = await readStepRecords(context, axis, id)
      const finished = steps.filter((step) => step.endedAt !== undefined && !isAbortedStep(step))
      const { length } = finished
      const [found] = await context.work.browse(axis, { ids: [id] }, { limit: 1 })
      const keepsSteps = isWorkflow({ steps, isWorkflow: found?.item.workflow && true })
      const renewed = keepsSteps ? [] : steps.map((step) => ({ ...step, hasValue: step.value !== undefined }))
      const held = await heldByChange(context, keepsSteps ? [id] : [])
      const repeats = keepsSteps
        ? `Finished steps that stay as they are: ${String(length)}. Their effects, values and signals are based on the payload before the correction. Only a rerun from a step (--from-step) repeats them.`
        : `Finished steps that run again: ${String(length)}. Each gets a new stepId, so undo their effects first.`
      return {
        messages: [{ action, axis, filter: { ids: [id] }, body }],
        warnings: [
          ...notes,
          ...(length > 0 ? [repeats, ...noteOnSteps('Those steps', finished)] : []),
          ...warnOfRenewedFailures(renewed),
        ],
        refusal: held.has(id)
          ? `expected a job that fits its workflow, found one that a change holds, so a renamed step could act again: first ${deployFirst}`
          : undefined,
      }
    }
    case 'moveTimer':
    case 'cancelTimer': {
      const { contract: contractName, key, tenant: tenantId, ...change } = request
      return { service: { ...change, timer: { contractName, key, tenantId } }, messages: [] }
    }
    case 'endSaga': {
      const { action, saga, key, tenant: tenantId, freeKey } = request
      const note = freeKey === true && {
        note: 'The next start message with this business key creates a new saga instance.',
      }
      return { service: { action, instance: { saga, key, tenantId }, freeKey }, messages: [], ...note }
    }
    case 'runSchedule': {
      const { instances, schedules } = await readSituation(context)
      const followed = new Set(instances.flatMap((instance) => instance.schedules ?? []))
      const row = schedules.find((one) => one.name === request.name && followed.has(scheduleDigest(one)))
      if (row === undefined)
        throw new InvalidOperationError(
          `expected a running instance with the schedule ${request.name}, found none: check the name, and start or upgrade the service`,
        )
      const { action, name, again = false } = request
      return {
        service: { action, name, expression: row.expression },
        messages: [],
        ...(await describeLastRun(context, row, again)),
      }
    }
    case 'unsubscribe': {
      const { contract, group } = request
      const user = (await context.store.instances()).find((instance) => canHandle(instance, group, contract))
      if (user !== undefined)
        throw new InvalidOperationError(
          `expected no handler for ${contract} in the group ${group}, found one on ${user.host ?? user.id}: remove the handler first, or pause the group`,
        )
      return {
        service: request,
        messages: (['cancel', 'skip'] as const).map((action) => ({
          action,
          axis: 'inbox',
          filter: { contract, group },
          // No handler is left that could clean up.
          skipsCleanup: true,
        })),
      }
    }
    case 'runNow':
    case 'cancel':
    case 'skip':
    case 'purge': {
      const { action, axis = 'inbox', cleanup, ...filter } = request
      if (Object.values({ ...filter, withoutCancelled: undefined }).every((value) => value === undefined))
        throw new ArgumentError(
          `expected a selection for ${action}, found none: pass ids, state, group, contract, tenant, orderingKey, from, before, error, why or encryptionKey`,
        )
      const note =
        filter.state === 'leased'
          ? 'This state includes the messages that a worker has leased, but not started.'
          : filter.state === 'succeeded' && axis === 'inbox'
            ? 'To run succeeded messages again, use rerun. A job that was purged cannot be replayed.'
            : undefined
      const change = { action, axis, filter }
      const { filters, count, gaps, refusal } = await (action === 'runNow' ? selectEarlyStarts : filtersOf)(
        context,
        change,
      )
      // The two counts also differ by the messages that end between them.
      const cancelsAll = action === 'cancel' && listsOnlyQueued(filter)
      return {
        messages: filters.map((one) => ({
          ...change,
          filter: one,
          ...(cleanup === false && { skipsCleanup: true }),
        })),
        listed: cancelsAll ? undefined : count,
        note,
        warnings: gaps,
        refusal,
      }
    }
  }
}

function notFound(subject: string): InvalidOperationError {
  return new InvalidOperationError(
    `expected a pending timer, schedule, subscription or running saga with ${subject}, found none: list them again. A timer that has fired is a message`,
  )
}
