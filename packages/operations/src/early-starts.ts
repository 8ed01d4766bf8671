/* What `runNow` would start before its time. Its selection alone does not show that a job for next month is among the messages. */
import type { MessageChange, MessageSummary } from '@litebus/core/adapter'
import { portionsOf, stepWaitOf, type Family } from '@litebus/processing/internal'
import { askFamilies } from './families/family.ts'
import { ifDenied } from './families/denial.ts'
import { itemsOf } from './inbox-reads.ts'
import { note, noteOnCount, noteOnIds, type Note } from './notes/note.ts'
import type { Context } from './options.ts'
import { filtersOf, type ChangeFilters } from './selection/select-messages.ts'
import { type Selection } from './selection/resolve.ts'

/** The most jobs with steps that are examined in one store. */
const maxJobs = 100_000

interface Jobs {
  readonly ids: readonly string[]
  /** Those with a step that waits for its next attempt. That step may run beside the current one, such as the sleep of a deadline. */
  readonly withBackoff: ReadonlySet<string>
}

/** Whether its sender or handler has chosen the time for which a message waits, if it waits for a time at all. */
function isBeforeItsTime(message: MessageSummary, now: number): boolean {
  return message.state === 'awaiting' && Number(message.dueAt) > now && stepWaitOf(message) === undefined
}

/** Selects the messages of a `runNow`. A filter alone ends only backoffs. A delay ends by id, or with `why: 'delayed'`. */
export async function selectEarlyStarts(
  context: Context,
  change: Pick<MessageChange, 'action' | 'axis'>,
  selection: Selection,
): Promise<ChangeFilters> {
  const { why, ids, state = 'awaiting' } = selection
  const endsDelays = why === 'delayed'
  if (!endsDelays && (ids !== undefined || ![state].flat().includes('awaiting')))
    return filtersOf(context, change, selection)
  const { now } = await context.timers.state()
  let delayed = 0
  // A message has only its most urgent reason, so `why` would miss one that is delayed and also paused or without a worker.
  const found = await filtersOf(
    context,
    change,
    { ...selection, why: endsDelays ? undefined : why },
    (message) => {
      const isDelayed = isBeforeItsTime(message, now)
      if (endsDelays) return isDelayed || stepWaitOf(message) !== undefined
      delayed += Number(isDelayed)
      return !isDelayed && (message.state === 'retryScheduled' || stepWaitOf(message) !== undefined)
    },
  )
  return found.count === 0
    ? { ...found, refusal: noteOnCount('noBackoff', delayed)[0] }
    : { ...found, omitted: [...found.omitted, ...noteOnCount('onlyDelayed', delayed)] }
}

/** Counts the delays and backoffs that the changes of a `runNow` would end. `count` is the number of their messages. */
export async function noteOnEarlyStarts(
  context: Context,
  changes: readonly MessageChange[],
  count: number,
): Promise<Note[]> {
  let backoffs = await countRetrying(context, changes)
  let waiting = 0
  const besideWaits: string[] = []
  const ofInbox = changes.filter(({ axis }) => axis === 'inbox')
  const found = await askFamilies(context, (family) => selectJobs(family, ofInbox)).catch(
    ifDenied(context, undefined),
  )
  for (const { ids, withBackoff } of found ?? [])
    for (const item of await itemsOf(context, 'inbox', ids)) {
      const { id, state, step } = item.message
      if (stepWaitOf(item.message) === undefined) continue
      // A job that has had a failed attempt keeps this state while it waits, so it was counted above.
      if (state === 'retryScheduled') backoffs -= 1
      const isAttemptNext = step?.activity === 'retry' || step?.activity === 'postponed'
      if (isAttemptNext || withBackoff.has(id)) backoffs += 1
      else waiting += 1
      if (!isAttemptNext && withBackoff.has(id)) besideWaits.push(id)
    }
  const isComplete = found?.every(({ ids }) => ids.length < maxJobs) === true
  // Messages may become due between the counts.
  const delayed = count - backoffs - waiting
  return [
    ...noteOnCount('delaysEnd', delayed),
    ...noteOnCount('backoffsEnd', backoffs),
    ...noteOnIds('retriesBesideWait', besideWaits),
    ...noteOnCount('waitsGoOn', waiting),
    ...(isComplete ? [] : [note('waitsUncounted')]),
  ]
}

async function countRetrying({ work }: Context, changes: readonly MessageChange[]): Promise<number> {
  const state = 'retryScheduled'
  let count = 0
  for (const change of changes)
    if ([change.filter.state ?? state].flat().includes(state))
      count += await work.preview({ ...change, filter: { ...change.filter, state } })
  return count
}

async function selectJobs({ store }: Family, changes: readonly MessageChange[]): Promise<Jobs> {
  const ids: string[] = []
  for (const change of changes)
    for (const id of await store.select(change, maxJobs - ids.length)) ids.push(id)
  const withBackoff = new Set<string>()
  for (const some of portionsOf(ids))
    for (const { id, steps } of await store.read(some))
      if (
        steps.some(
          ({ kind, endedAt, dueAt }) => kind === 'step' && endedAt === undefined && dueAt !== undefined,
        )
      )
        withBackoff.add(id)
  return { ids, withBackoff }
}
