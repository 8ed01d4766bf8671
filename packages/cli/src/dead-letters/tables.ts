import { defaultGroup } from '@litebus/core/internal'
import type { DeadLetter, DeadLetterOverview, GroupReport, PlannedGroup } from '@litebus/redrive'
import { idempotencyColumn } from '../operations/message-columns.ts'
import { partitionColumn } from '../partitions/column.ts'
import { ageOf, plain, table, type Column, type Terminal } from '../terminal.ts'

/** One row per dead letter. */
export function letterTable(letters: readonly DeadLetter[], terminal: Terminal): string {
  return table(
    letters,
    [
      { title: 'message', value: ({ messageId }) => messageId },
      { title: 'place', value: ({ place }) => place },
      partitionColumn(({ storePartition: partition }) => ({ partition })),
      { title: 'contract', value: ({ contract }) => contract },
      handlerGroupColumn(letters),
      { title: 'code', value: ({ failure }) => failure.code },
      { title: 'attempts', value: ({ attempts }) => attempts },
      { title: 'dead for', value: ({ deadSince }) => sinceOf(deadSince) },
      { title: 'key', value: ({ orderingKey = '-' }) => orderingKey },
      idempotencyColumn(({ idempotencyKey, handlerGroup: group }) => ({ idempotencyKey, group })),
      { title: 'error', value: ({ errorText = '' }) => errorText },
    ],
    terminal,
  )
}

/** Prints the most frequent errors of each group that has several. */
export function tellErrors(rows: DeadLetterOverview['groups'], terminal: Terminal): void {
  for (const { groupId, count, errors } of rows) {
    if (errors === undefined) continue
    terminal.err(`${groupId} has several errors; select one with --error TEXT:`)
    for (const error of errors)
      terminal.err(`  ${String(error.count)} of ${String(count)}  ${plain(error.text)}`)
  }
}

/** It is hidden if all rows belong to the default group. */
function handlerGroupColumn<Row extends Pick<DeadLetter, 'handlerGroup'>>(rows: readonly Row[]): Column<Row> {
  const isHidden = rows.every(({ handlerGroup }) => handlerGroup === undefined)
  return { title: 'handler group', value: ({ handlerGroup = defaultGroup }) => handlerGroup, isHidden }
}

/** One row per cause. */
export function groupTable(
  rows: readonly (Omit<PlannedGroup, 'targets'> & { readonly targets?: readonly string[] })[],
  terminal: Terminal,
  { withTargets = false }: { readonly withTargets?: boolean } = {},
): string {
  return table(
    rows,
    [
      { title: 'cause', value: ({ groupId }) => groupId },
      { title: 'place', value: ({ place }) => place },
      {
        title: 'origin',
        value: ({ origin }) => origin,
        isHidden: rows.every((row) => row.origin === row.place),
      },
      { title: 'contract', value: ({ contract }) => contract },
      handlerGroupColumn(rows),
      { title: 'category', value: ({ failure }) => failure.category },
      { title: 'code', value: ({ failure }) => failure.code },
      { title: 'count', value: ({ count }) => count },
      { title: 'oldest', value: ({ oldest }) => sinceOf(oldest) },
      { title: 'newest', value: ({ newest }) => sinceOf(newest) },
      { title: 'attempts', value: ({ attempts }) => attempts },
      { title: 'redrives', value: ({ redrives }) => redrives },
      { title: 'goes to', value: ({ targets = [] }) => targets.join(', '), isHidden: !withTargets },
      { title: 'error', value: ({ errorText = '' }) => errorText },
    ],
    terminal,
  )
}

/** One row per redriven group. */
export function reportTable(rows: readonly GroupReport[], terminal: Terminal): string {
  return table(
    rows,
    [
      { title: 'cause', value: ({ groupId }) => groupId },
      { title: 'planned', value: ({ chosen }) => chosen },
      { title: 'moved', value: ({ moved }) => moved },
      { title: 'completed', value: ({ completed }) => completed },
      { title: 'failed again', value: ({ failedAgain }) => failedAgain, isAlarm: true },
      { title: 'done before', value: ({ absorbed }) => absorbed },
      {
        title: 'kept',
        value: ({ kept }) =>
          Object.entries(kept)
            .map(([code, count]) => `${code} ${String(count)}`)
            .join(', '),
      },
    ],
    terminal,
  )
}

function sinceOf(date: Date | undefined): string {
  return date === undefined ? '-' : ageOf(Math.max(0, Date.now() - date.getTime()))
}
