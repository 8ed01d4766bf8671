import type { Axis, MessageSummary, RedriveRecord, StepOutline, StepRecord } from '@litebus/core/adapter'
import {
  definedOptions,
  isUuid,
  cancelledByOperator,
  isAbortedStep,
  jobKeyName,
  keyOfGroupCopy,
  streamTopic,
} from '@litebus/core/internal'
import {
  actionsFor,
  describeDeadLetter,
  isFinalFailure,
  isWorkflow,
  laterSteps,
  readSituation,
  repairOf,
  type WaitReason,
} from '@litebus/processing/internal'
import { readRequest } from './arguments.ts'
import { splitReason } from './audit.ts'
import type { Context } from './options.ts'
import { listsOfAxes, readPage, type List } from './pages.ts'
import { collect, mergeBy } from './partitions/merge.ts'
import { readRerunTerms, withheldBy } from './rerun-sends.ts'
import { stepsOf } from './steps.ts'
import type { FindRequest, FoundMessages, MessageDetails } from './types.ts'
import { withStepIds } from './workflows/step-ids.ts'
import { itemsOf, readJobRecord, readStepRecords } from './inbox-reads.ts'
import { readLineages } from './selection/resolve.ts'
import { explain } from './overviews.ts'
import { skippedAmong } from './skipped-letters.ts'

const shown = { limit: 100 }

/** Searches inbox and outbox. */
export async function findMessages(
  context: Context,
  text: string,
  request: FindRequest = {},
): Promise<FoundMessages> {
  const { store } = context
  const { by, allTenants, ...page } = readRequest('find', { ...request, text })
  const lineages = request.by === undefined ? await readLineages(context) : []
  const search = async (wanted: string): Promise<FoundMessages> => {
    const idempotencyKeys = lineages.map((lineage) => keyOfGroupCopy(wanted, lineage))
    const keyName = request.by === undefined ? jobKeyName(wanted) : undefined
    const timerIds = (request.by === undefined ? await store.work.firedTimers(wanted) : undefined) ?? []
    const ofTimers: List<MessageSummary> = async ({ limit, after }) => {
      const rows: MessageSummary[] = []
      for (const text of timerIds)
        rows.push(...collect(await store.find('inbox', { text, by: ['id', 'sourceId'] }, shown), 'item'))
      return rows
        .filter(
          (row) =>
            !by.some((field) => row[field] === wanted) &&
            !idempotencyKeys.some((key) => row.idempotencyKey === key),
        )
        .map((item) => ({ item, position: ['0', item.createdAt.toISOString() + item.id] as const }))
        .filter(({ position }) => position[1] < (after?.[1] ?? '~'))
        .sort((a, b) => (a.position[1] < b.position[1] ? 1 : -1))
        .slice(0, limit)
    }
    const lists = listsOfAxes((axis, range) =>
      store.find(axis, { text: wanted, by, idempotencyKeys, keyName, allTenants }, range),
    )
    const found = await readPage([...lists, ofTimers], page, ({ createdAt }) => -createdAt.getTime())
    const mayBeNarrowed = idempotencyKeys.length > 0 && allTenants !== true
    const isNarrowed = mayBeNarrowed && (await store.narrowsSearch?.({ text: wanted, by }))
    return isNarrowed === true ? { ...found, isNarrowed } : found
  }
  const found = await search(text)
  // Keys may contain spaces and capitals, so a pasted value is normalized only if it matches nothing as it is.
  const trimmed = text.trim()
  const normalized = isUuid(trimmed.toLowerCase()) ? trimmed.toLowerCase() : trimmed
  return found.items.length > 0 || normalized === text ? found : search(normalized)
}

/** Collects what is known about a message. */
export async function explainMessage(
  context: Context,
  axis: Axis,
  id: string,
): Promise<MessageDetails | undefined> {
  const byId = async (within: Axis, text = ''): Promise<MessageSummary | undefined> =>
    isUuid(text) ? (await context.store.find(within, { text, by: ['id'] }, { limit: 1 }))[0]?.item : undefined
  const message = await byId(axis, id)
  if (message === undefined) return undefined
  const redrives: RedriveRecord[] = []
  for await (const record of context.audit.read({ place: axis, messageIds: [id] }))
    if (redrives.push({ ...record, reason: splitReason(record.reason).reason }) > shown.limit)
      redrives.shift()
  const { work } = context.store
  const [current = { message }] = await itemsOf(context, axis, [id])
  const [terms] = message.rerunId === undefined ? [] : await readRerunTerms(context, [id])
  const situation = await readSituation(context)
  const steps = await readStepRecords(context, axis, id)
  const isSkipped = (await skippedAmong(context, axis, [current])).has(id)
  const { reason } = await explain(current, situation, { isSkipped, steps })
  const isOfWorkflow = isWorkflow({ steps, isWorkflow: current.workflow && true })
  const failure = isOfWorkflow ? explainFinalFailure(steps, current.message, reason) : {}
  // After a wait has timed out, a redrive helps if the failure had another cause.
  const finalStep = failure.timedOutWait === undefined ? failure.rerunFrom : undefined
  const job = await courseOf(context, message)
  const isCancelled = job?.isCancelled === true || current.workflow?.isCleaningUp === true
  const [keyed] = isCancelled ? await context.storage.inbox.jobs.keys.read([id]) : []
  const hasWaitedForSignal = steps.some(({ signals }) => signals !== undefined)
  return definedOptions<MessageDetails>({
    message: current.message,
    timing: current.timing,
    reason,
    allowedActions: actionsFor({ ...current, reason, finalStep, hasWaitedForSignal }),
    ...(isOfWorkflow && { isWorkflow: true }),
    ...failure,
    ...(current.workflow?.isCleaningUp === true && { isCleaningUp: true }),
    actions: (await work.actions(id, shown)).map(({ item }) => item).filter((one) => one.axis === axis),
    pastFailures: (await work.pastFailures(axis, id, shown)).map(({ item }) => item),
    warning: await unroutedWarning(context, current.message),
    causedBy: await byId('inbox', message.causationId),
    caused: await findMessages(context, id, { by: ['causationId'] }),
    redrives,
    job,
    cancelledBy:
      keyed?.cancelledBy === undefined
        ? undefined
        : { id: keyed.cancelledBy, event: await byId('inbox', keyed.cancelledBy) },
    ...(await withStepIds(context, message, {
      records: steps,
      summaries: await stepsOf(context, current.message, steps),
      instances: situation.instances,
    })),
    rerun: terms && { sends: terms.sends, withheld: withheldBy([terms]) },
  })
}

/** All failed attempts of a message. A redriven one keeps its failures until it succeeds, so its past failures can repeat them. */
export function failuresOf({ message, pastFailures = [] }: MessageDetails): MessageSummary['failures'] {
  return mergeBy([collect([...pastFailures, message], 'failures')], ['at', 'attempt', 'code'], (_, b) => b)
}

async function courseOf(context: Context, { axis, id }: MessageSummary): Promise<MessageDetails['job']> {
  const { state, movedTo, progress, result, hasOutput } = (await readJobRecord(context, axis, id)) ?? {}
  const isCancelled = state === 'cancelled'
  return [isCancelled, movedTo, progress, result, hasOutput].some(Boolean)
    ? { isCancelled, movedTo }
    : undefined
}

/** Publishers count unrouted events by stream, and record when they last did. */
async function unroutedWarning(
  { storage, clock }: Context,
  { axis, id, state, createdAt }: MessageSummary,
): Promise<string | undefined> {
  if (axis !== 'outbox' || state !== 'succeeded') return undefined
  const notes = (await storage.subscriptions.streams.list()).filter(
    ({ fact, value, ageMs }) =>
      fact === 'unrouted' && value > 0 && clock.now() - ageMs >= createdAt.getTime(),
  )
  const topic = notes.length === 0 ? undefined : (await storage.outbox.get(id))?.message.topic
  const note = notes.find(({ stream }) => streamTopic + stream === topic)
  return (
    note &&
    `It may have reached no subscriber. Unrouted events of the stream ${note.stream}: ${String(note.value)}. Start its subscribers; if the name is wrong, give their contract movedFrom: '${note.stream}'. Then replay the stream.`
  )
}

const maxNamedSteps = 10

/** Explains a dead letter whose failed step or expired wait a redrive would not repeat. */
function explainFinalFailure(
  steps: readonly StepRecord[],
  message: MessageSummary,
  reason: WaitReason | undefined,
): Pick<MessageDetails, 'reason' | 'rerunFrom' | 'timedOutWait'> {
  const { state, failures, step: current } = message
  if (reason === undefined || state !== 'parked' || failures.at(-1)?.code === cancelledByOperator.code)
    return {}
  const final = steps.findLast(
    (step) =>
      isFinalFailure({ ...step, hasValue: step.value !== undefined }, true) &&
      (current?.activity !== 'failed' || current.name === step.name),
  )
  if (steps.some(({ hasFailures }) => hasFailures)) return {}
  if (final !== undefined)
    return { reason: { ...reason, text: describeDeadLetter(message, final.name) }, rerunFrom: final.name }
  const wait =
    current?.activity === 'failed' || repairOf(message) !== 'redrive' ? undefined : lastTimeout(steps)
  return wait === undefined ? {} : explainTimeout(steps, wait, reason)
}

/** A timeout may be the cause of the failure, or the normal course of the workflow. Only the operator knows which. */
function explainTimeout(
  steps: readonly StepRecord[],
  wait: StepRecord,
  reason: WaitReason,
): Pick<MessageDetails, 'reason' | 'rerunFrom' | 'timedOutWait'> {
  const outline = (step: StepRecord): StepOutline => ({ ...step, hasValue: step.value !== undefined })
  const succeeded = laterSteps(steps.map(outline), outline(wait))
    .filter((step) => step.kind === 'step' && step.endedAt !== undefined && !isAbortedStep(step))
    .map(({ name }) => `"${name}"`)
  const unnamed = succeeded.length - maxNamedSteps
  const names =
    succeeded.slice(0, maxNamedSteps).join(', ') + (unnamed > 0 ? ` and ${String(unnamed)} more` : '')
  const rerun =
    succeeded.length === 0
      ? 'To wait for the signal again, rerun it from that step.'
      : `A rerun from that step waits again, and repeats the steps that have succeeded since, if the workflow calls them again: ${names}. If one of them has undone an earlier step, rerun it from that earlier step.`
  const text = `Its step "${wait.name}" has timed out without its signal, and the workflow has then failed. If the failure had another cause, fix that and redrive it: a redrive keeps the timeout, and repeats no finished step. ${rerun}`
  return {
    reason: { ...reason, text },
    timedOutWait: wait.name,
    ...(succeeded.length === 0 && { rerunFrom: wait.name }),
  }
}

/** The wait that has ended last, if it has ended without its signal. A `receive` with `timeoutMs: 0` does not wait. */
function lastTimeout(steps: readonly StepRecord[]): StepRecord | undefined {
  const wait = steps.findLast(
    ({ kind, endedAt }) => kind !== 'step' && kind !== 'correction' && endedAt !== undefined,
  )
  if (wait?.signals === undefined || wait.received !== undefined || isAbortedStep(wait)) return undefined
  return wait.dueAt === wait.startedAt ? undefined : wait
}
