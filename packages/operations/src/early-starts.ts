/* What `runNow` would start before its time. Its selection alone does not show that a job for next month is among the messages. */
import type { MessageChange, MessageSummary } from '@litebus/core/adapter'
import { portionsOf, stepWaitOf, type Family } from '@litebus/processing/internal'
import { askFamilies } from './families/family.ts'
import { isDenial, noteOnOmitted } from './families/notes.ts'
import type { Context } from './options.ts'
import {
  describeUnselected,
  filtersOf,
  select,
  type ChangeFilters,
  type Selector,
} from './selection/select-messages.ts'

/** The most jobs with steps that are examined in one store. */
const maxJobs = 100_000

interface Jobs {
  readonly ids: readonly string[]
  /** Those with a step that waits for its next attempt. That step may run beside the current one, such as the sleep of a deadline. */
  readonly withBackoff: ReadonlySet<string>
}

const howToEndDelays = "To start them early, pass why: 'delayed' (--why delayed)"

/** Whether its sender or handler has chosen the time for which a message waits, if it waits for a time at all. */
function isBeforeItsTime(message: MessageSummary, now: number): boolean {
  return message.state === 'awaiting' && Number(message.dueAt) > now && stepWaitOf(message) === undefined
}

/** Selects the messages of a `runNow`. A filter alone ends only backoffs. A delay ends by id, or with `why: 'delayed'`. */
export async function selectEarlyStarts(context: Context, change: MessageChange): Promise<ChangeFilters> {
  const { why, ...criteria }: Selector = change.filter
  const endsDelays = why === 'delayed'
  if (!endsDelays && (criteria.ids !== undefined || (criteria.state ?? 'awaiting') !== 'awaiting'))
    return filtersOf(context, change)
  const { now } = await context.timers.state()
  let delayed = 0
  // A message has only its most urgent reason, so `why` would miss one that is delayed and also paused or without a worker.
  const found = await select(
    context,
    { ...criteria, axis: change.axis, why: endsDelays ? undefined : why },
    (message) => {
      const isDelayed = isBeforeItsTime(message, now)
      if (endsDelays) return isDelayed || stepWaitOf(message) !== undefined
      delayed += Number(isDelayed)
      return !isDelayed && (message.state === 'retryScheduled' || stepWaitOf(message) !== undefined)
    },
  )
  const count = found.batches.flat().length
  return {
    filters: found.batches.map((ids) => ({ ids, state: criteria.state })),
    count,
    gaps: [
      ...describeUnselected([found]),
      ...noteOnOmitted(
        count === 0 ? 0 : delayed,
        `they are only delayed, and have not failed. ${howToEndDelays}`,
      ),
    ],
    refusal:
      count === 0 && delayed > 0
        ? `expected messages in a backoff, found only ${String(delayed)} whose sender or handler has chosen a later time. ${howToEndDelays}`
        : undefined,
  }
}

/** Counts the delays and backoffs that the changes of a `runNow` would end. `count` is the number of their messages. */
export async function noteOnEarlyStarts(
  context: Context,
  changes: readonly MessageChange[],
  count: number,
): Promise<string[]> {
  let backoffs = await countRetrying(context, changes)
  let waiting = 0
  const besideWaits: string[] = []
  const ofInbox = changes.filter(({ axis }) => axis === 'inbox')
  const found = await askFamilies(context, (family) => selectJobs(family, ofInbox)).catch(
    (error: unknown) => {
      if (!isDenial(context, error)) throw error
      return undefined
    },
  )
  for (const { ids, withBackoff } of found ?? [])
    for (const some of portionsOf(ids))
      for (const { item } of await context.work.browse('inbox', { ids: some }, { limit: some.length })) {
        const { id, state, step } = item.message
        if (stepWaitOf(item.message) === undefined) continue
        // A job that has had a failed attempt keeps this state while it waits, so it was counted above.
        if (state === 'retryScheduled') backoffs -= 1
        if (step?.activity === 'retry' || withBackoff.has(id)) backoffs += 1
        else waiting += 1
        if (step?.activity !== 'retry' && withBackoff.has(id)) besideWaits.push(id)
      }
  const isComplete = found?.every(({ ids }) => ids.length < maxJobs) === true
  // Messages may become due between the counts.
  const delayed = Math.max(0, count - backoffs - waiting)
  return [
    `Delayed messages that start early: ${String(delayed)}. Their sender or handler has chosen a later time.`,
    `Backoffs that end early: ${String(Math.max(0, backoffs))}. The message or step makes its next attempt now.`,
    besideWaits.length > 0 &&
      `Workflows that retry a step while another branch waits: ${String(besideWaits.length)}. Their ids ${besideWaits.length > 20 ? 'include' : 'are'} ${besideWaits.slice(0, 20).join(', ')}.`,
    waiting > 0 &&
      `Workflows that go on waiting: ${String(waiting)}. Their function runs again, but their sleeps and other waits do not end.`,
    !isComplete &&
      'Some workflows that only wait may be counted as delays or backoffs, because there are too many workflows to examine, or because this database role may not read steps.',
  ].filter((note) => note !== false)
}

async function countRetrying({ work }: Context, changes: readonly MessageChange[]): Promise<number> {
  const state = 'retryScheduled'
  let count = 0
  for (const change of changes)
    if ((change.filter.state ?? state) === state)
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
