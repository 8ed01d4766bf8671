import { ArgumentError, InvalidOperationError } from '@litebus/core'
import type { ListPosition, MessageChange, ServiceChange, Effects, TimerKey } from '@litebus/core/adapter'
import { isAbortedStep, effectOfAction, sumOfEffects } from '@litebus/core/internal'
import { canHandle, isWorkflow, readSituation, scheduleDigest } from '@litebus/processing/internal'
import { checkCorrection } from '../correction.ts'
import { noteOnEarlyStarts, selectEarlyStarts } from '../early-starts.ts'
import { falloutOf } from '../families/fallout.ts'
import { note, noteOnCount, noteOnSteps, type Note, type NoteCode } from '../notes/note.ts'
import { warnOfRenewedFailures } from '../families/uncertain-steps.ts'
import { noteOnLastRun } from '../last-run.ts'
import type { Context } from '../options.ts'
import { filtersOf } from '../selection/select-messages.ts'
import { readRequest } from '../arguments.ts'
import type { Change } from './types.ts'
import { subjectOf } from '../subject.ts'
import { heldByChange } from '../workflows/changed-workflows.ts'
import { readStepRecords } from '../inbox-reads.ts'
import { matchingIds, unmatchedOf } from './unmatched-ids.ts'
import { onSelected, type Draft, type Terms } from './draft.ts'
import { unfinishedStates } from '../selection/resolve.ts'

/** Messages per transaction. Each may need the mutex of its key. */
const portion = 500

/** The note on the selected messages to which an action does not apply. */
const inapplicable = {
  runNow: 'notForRunNow',
  cancel: 'notForCancel',
  skip: 'notForSkip',
  purge: 'notForPurge',
} as const

/** The changes of which an action consists. */
interface Plan {
  readonly service?: ServiceChange
  readonly messages: readonly MessageChange[]
  /** The number of messages that the selection lists, and the note on those to which the action does not apply. */
  readonly listed?: readonly [count: number, code: NoteCode] | undefined
  readonly states?: Draft['states']
  readonly omitted?: readonly Note[]
  readonly notes?: readonly Note[]
  readonly refusal?: Note | undefined
}

/** Drafts a change to messages, a timer, a saga instance, a schedule or a subscription. */
export async function draftChange(
  context: Context,
  given: Change,
  { storedBy, states, isPreview }: Terms,
): Promise<Draft> {
  const { work } = context
  const request = readRequest(given.action, given)
  const { action } = request
  const { service, listed, ...plan } = await planOf(context, request)
  const messages = plan.messages.map((change) => ({ ...change, storedBy, states }))
  const subject = subjectOf(request)
  let count = 0
  for (const change of messages) count += await work.preview(change)
  if (count === 0 && service !== undefined && (await work.preview(service)) === 0)
    throw notFound(service, subject)
  const { descendants, cleaningUp, ...fallout } = await falloutOf(context, messages)
  const hasUsualEffect = (count > cleaningUp || service !== undefined) && fallout.refusal === undefined
  const ids = 'ids' in request ? [...new Set(request.ids)] : []
  return {
    effects: sumOfEffects([
      ...(action === 'unsubscribe'
        ? await effectsOfUnsubscribe(context, messages)
        : [onSelected(effectOfAction[action], service ? 1 : count - cleaningUp)]),
      onSelected('cleaningUp', cleaningUp),
      { cancelled: { selected: 0, relatives: new Set([...descendants.values()].flat()).size } },
    ]),
    omitted: [...(listed ? noteOnCount(listed[1], listed[0] - count) : []), ...(plan.omitted ?? [])],
    notes: [
      ...(hasUsualEffect && action !== 'moveTimer' && action !== 'cancelTimer' && action !== 'runSchedule'
        ? [note(action)]
        : []),
      ...(plan.notes ?? []),
      ...(action === 'runNow' && count > 0 ? await noteOnEarlyStarts(context, messages, count) : []),
      ...fallout.notes,
    ],
    refusal: plan.refusal ?? fallout.refusal,
    states: plan.states,
    details: unmatchedOf(
      ids,
      isPreview ? await matchingIds(ids, (some) => countAmong(context, messages, some)) : ids,
    ),
    async perform({ approval, limit: total, signal, report }) {
      const audited = { ...approval, subject }
      const hasChanged =
        service !== undefined && total + messages.length > 0 && (await work.changeService(service, audited))
      if (service !== undefined && messages.length === 0 && total > 0 && !hasChanged)
        throw notFound(service, subject)
      let changed = 0
      for (const change of messages)
        for (let after: ListPosition | undefined; changed < total;) {
          signal?.throwIfAborted()
          const batch = await work.changeMessages({ ...change, descendants }, audited, {
            limit: portion,
            after,
            total,
          })
          report({ count: (changed += batch.ids.length) })
          if (batch.next === undefined) break
          after = batch.next
        }
      return {}
    },
  }
}

/** The end of a subscription cancels some of its messages, and skips others. */
function effectsOfUnsubscribe({ work }: Context, changes: readonly MessageChange[]): Promise<Effects[]> {
  return Promise.all(
    changes.map(async (change) => onSelected(effectOfAction[change.action], await work.preview(change))),
  )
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
      const [found] = await context.work.browse(axis, { ids: [id] }, { limit: 1 })
      const keepsSteps = isWorkflow({ steps, isWorkflow: found?.item.workflow && true })
      const renewed = keepsSteps ? [] : steps.map((step) => ({ ...step, hasValue: step.value !== undefined }))
      const held = await heldByChange(context, keepsSteps ? [id] : [])
      return {
        messages: [{ action, axis, filter: { ids: [id] }, body }],
        notes: [
          ...notes,
          ...noteOnSteps(keepsSteps ? 'correctionKeepsSteps' : 'correctionRepeatsSteps', finished),
          ...warnOfRenewedFailures(renewed),
        ],
        refusal: held.has(id) ? note('correctionOfHeldJob') : undefined,
      }
    }
    case 'moveTimer':
    case 'cancelTimer': {
      const { contract: contractName, key, tenant: tenantId, ...change } = request
      const timer = { contractName, key, tenantId }
      const notes = 'to' in change ? await noteOnMove(context, timer, change.to) : []
      return { service: { ...change, timer }, messages: [], notes }
    }
    case 'endSaga': {
      const { action, saga, key, tenant: tenantId, freeKey } = request
      const notes = freeKey === true ? [note('keyIsFreed')] : []
      return { service: { action, instance: { saga, key, tenantId }, freeKey }, messages: [], notes }
    }
    case 'runSchedule': {
      const { instances, schedules } = await readSituation(context)
      const followed = new Set(instances.flatMap((instance) => instance.schedules ?? []))
      const row = schedules.find((one) => one.name === request.name && followed.has(scheduleDigest(one)))
      if (row === undefined)
        throw new InvalidOperationError(
          `No running instance has the schedule ${request.name}: check the name, and start or upgrade the service`,
        )
      const { action, name, again = false } = request
      return {
        service: { action, name, expression: row.expression },
        messages: [],
        ...(await noteOnLastRun(context, row, again)),
      }
    }
    case 'unsubscribe': {
      const { contract, group } = request
      const user = (await context.store.instances()).find((instance) => canHandle(instance, group, contract))
      if (user !== undefined)
        throw new InvalidOperationError(
          `The instance ${user.host ?? user.id} still has a handler for ${contract} in the group ${group}: remove the handler first, or pause the group`,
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
      const { action, axis = 'inbox', cleanup, ...selection } = request
      requireSelection(action, selection)
      const { state, ids } = selection
      const change = { action, axis, ...(cleanup === false && { skipsCleanup: true }) }
      const { filters, count, ...found } = await (action === 'runNow' ? selectEarlyStarts : filtersOf)(
        context,
        change,
        {
          ...selection,
          // Only dead letters can be skipped, so that action needs no state.
          state:
            state ?? (action !== 'skip' ? undefined : ids === undefined ? 'parked' : ['parked', 'cancelled']),
        },
      )
      // The two counts also differ by the messages that end between them.
      const cancelsAll = action === 'cancel' && found.states.every((one) => unfinishedStates.includes(one))
      return {
        ...found,
        messages: filters.map((filter) => ({ ...change, filter })),
        listed: cancelsAll ? undefined : [count, inapplicable[action]],
        notes:
          state === 'leased'
            ? [note('includesUnstarted')]
            : state === 'succeeded' && axis === 'inbox'
              ? [note('needsRerun')]
              : [],
      }
    }
  }
}

/** Names the due time of a timer before and after its move. */
async function noteOnMove({ store, timers }: Context, timer: TimerKey, to: Date): Promise<Note[]> {
  const isPast = to.getTime() <= (await timers.state()).now
  for (let after: ListPosition | undefined; ;) {
    const page = await store.timers(timer.key, { limit: portion, after })
    const from = page.find(
      ({ item }) =>
        item.contractName === timer.contractName && (item.tenantId ?? '') === (timer.tenantId ?? ''),
    )?.item.dueAt
    if (from !== undefined)
      return [
        note('timerMoves', { from: from.toISOString(), to: to.toISOString() }),
        ...(isPast ? [note('timerFiresAtOnce')] : []),
      ]
    if (page.length < portion) return []
    after = page.at(-1)?.position
  }
}

/** @throws ArgumentError if a selection has no field, and so would reach a whole store. */
export function requireSelection(action: string, selection: object): void {
  if (Object.values(selection).every((value) => value === undefined))
    throw new ArgumentError(
      `expected a selection for ${action}, found none: pass ids, state, group, contract, tenant, orderingKey, or another field of a selection`,
    )
}

function notFound({ action }: ServiceChange, subject: string): InvalidOperationError {
  const timer = `The timer with ${subject} is not pending. If it has fired, search the messages for its key`
  const texts = {
    moveTimer: timer,
    cancelTimer: timer,
    endSaga: `The saga instance with ${subject} is not running. List the sagas to see its status`,
    runSchedule: `The schedule with ${subject} does not exist. List the schedules to see their names`,
    unsubscribe: `The subscription with ${subject} does not exist. Check the contract and the group`,
  }
  return new InvalidOperationError(texts[action])
}
