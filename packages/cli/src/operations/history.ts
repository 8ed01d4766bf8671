import { historyRetentionMs } from '@litebus/core/internal'
import type { PageRequest } from '@litebus/operations'
import { commandLine } from '../command-line.ts'
import { groupTable } from '../dead-letters/tables.ts'
import { partitionColumn } from '../partitions/column.ts'
import { ageOf } from '../terminal.ts'
import { durationOf } from '../times.ts'
import { UsageError } from '../usage-error.ts'
import { fullPage, printPage, timeOf, type Invocation } from './invocation.ts'
import { placeOf } from './message-columns.ts'
import { axisOf, criteriaOf, flagsOf, groupOf, type SelectionOptions } from './selection.ts'

/** Prints the stored counts. The table leaves out the intervals in which nothing was recorded. */
export async function history(
  invocation: Invocation<SelectionOptions & { readonly last?: string }>,
): Promise<void> {
  const { operations, options, json } = invocation
  const { last = '1h' } = options
  const windowMs = durationOf(last) ?? 0
  if (windowMs < 60_000 || windowMs > historyRetentionMs)
    throw new UsageError(`expected --last from 1m to 30d, such as 12h, found ${last}`)
  const group = groupOf(options)
  const points = await operations.history({
    axis: axisOf(options),
    windowMs,
    ...(group !== undefined && { group }),
  })
  const items = points.filter(
    ({ succeeded, deadLettered, cancelled = 0, backlog }) =>
      json || succeeded + deadLettered + cancelled + backlog > 0,
  )
  const hasCancelled = items.some(({ cancelled }) => cancelled !== undefined)
  const [first = 0, second = first + 60_000] = points.map(({ at }) => at.getTime())
  printPage(invocation, items, {
    columns: [
      { title: 'from', value: ({ at }) => timeOf(at) },
      { title: 'succeeded', value: ({ succeeded }) => succeeded },
      { title: 'dead-lettered', value: ({ deadLettered }) => deadLettered, isAlarm: true },
      { title: 'cancelled', value: ({ cancelled = 0 }) => cancelled, isHidden: !hasCancelled },
      { title: 'backlog', value: ({ backlog }) => backlog },
      { title: 'oldest', value: ({ oldestAgeMs }) => (oldestAgeMs === 0 ? '-' : ageOf(oldestAgeMs)) },
    ],
    ifEmpty: `Nothing was recorded in the last ${last}. Running instances store the counts within two minutes.`,
    hint: `Each row covers ${String((second - first) / 60_000)} min; empty ones are left out.`,
  })
}

/** Prints former dead letters and, below the first page, the causes of the present ones. */
export async function failures(invocation: Invocation<SelectionOptions & PageRequest>): Promise<void> {
  const { operations, options, terminal, json } = invocation
  const criteria = criteriaOf(options, terminal)
  const isNarrowed = Object.keys(criteria).length > 0
  const axis = axisOf(options)
  printPage(
    invocation,
    await fullPage(options, (range) => operations.pastFailures(axis, { ...criteria, ...range })),
    {
      columns: [
        { title: 'id', value: ({ id }) => id },
        { title: 'dead-lettered', value: ({ at }) => timeOf(at) },
        { title: 'place', value: ({ group }) => placeOf({ axis, group }) },
        partitionColumn((row) => row),
        { title: 'contract', value: ({ contractName }) => contractName },
        { title: 'code', value: (past) => past.failures.at(-1)?.code ?? '-' },
        { title: 'error', value: (past) => past.failures.at(-1)?.text ?? '' },
      ],
      ifEmpty: isNarrowed
        ? 'No former dead letter matches.'
        : 'No dead letter was redriven or purged in the last 30 days.',
    },
  )
  if (json || options.after !== undefined) return
  if (isNarrowed) {
    const flags = { ...flagsOf({ ...criteria, axis, state: 'parked' }), ...invocation.scope }
    terminal.err(`Those that are still dead letters: ${commandLine('messages', undefined, flags)}`)
    return
  }
  const { groups } = await operations.deadLetters.groups({ places: [axis] })
  if (groups.length > 0) terminal.out(`\nStill dead letters:\n${groupTable(groups, terminal)}`)
}
