import type { StatusCounts } from '@litebus/core'
import type { SchemaInfo } from '@litebus/core/adapter'
import { createOperations, type Overview } from '@litebus/operations'
import { contractOfScope, describeCount, describeReach, exactlyCounted } from '@litebus/core/internal'
import { countCell } from '../count-cell.ts'
import { openDatabase } from '../storages.ts'
import { partitionColumn } from '../partitions/column.ts'
import type { Settings } from '../settings.ts'
import { ageOf, json as toJson, plain, table, type Terminal } from '../terminal.ts'

interface AxisStatus extends StatusCounts {
  readonly axis: string
  readonly partition?: string
}

const failedOf = ({ parked, cancelled = 0 }: AxisStatus): number => parked - cancelled

/** Prints the counts of waiting, running and dead-lettered messages, and the pauses. */
export async function status(settings: Settings, terminal: Terminal, json: boolean): Promise<void> {
  const { schema, pauses, instances, partitions, unavailablePartitions, retryingSteps, ...totals } =
    await readStatus(settings)
  const axes = axesOf(totals)
  if (json) {
    terminal.out(
      toJson({ schema, axes, retryingSteps, pauses, instances, partitions, unavailablePartitions }),
    )
    return
  }
  const withCancelled = axes.filter(({ cancelled }) => cancelled !== undefined)
  const parts = (partitions ?? []).flatMap((one) =>
    axesOf(one).map((row) => ({ ...row, partition: one.name })),
  )
  const rows = table<AxisStatus>(
    partitions === undefined ? axes : [...parts, ...axes.map((row) => ({ ...row, partition: '(total)' }))],
    [
      partitionColumn((row) => row),
      { title: '', value: ({ axis }) => axis },
      { title: 'waiting', value: (row) => countCell(row.awaiting, row) },
      { title: 'running', value: (row) => countCell(row.leased, row) },
      { title: 'retrying', value: (row) => countCell(row.retryScheduled, row) },
      {
        title: 'dead letters',
        value: (row) => countCell(failedOf(row), row.parked > exactlyCounted ? row : {}),
        isAlarm: true,
      },
      { title: 'cancelled', value: ({ cancelled = 0 }) => cancelled, isHidden: withCancelled.length === 0 },
      { title: 'blocked keys', value: ({ keysBlocked }) => keysBlocked, isAlarm: true },
      {
        title: 'oldest due for',
        value: ({ oldestDueAgeMs }) => (oldestDueAgeMs === undefined ? '-' : ageOf(oldestDueAgeMs)),
      },
    ],
    terminal,
  )
  terminal.out(rows)
  if (retryingSteps !== undefined) {
    terminal.out(
      `Waiting workflows that retry a step: ${describeCount(retryingSteps, totals.inbox.isEstimate)}`,
    )
    terminal.err('Their errors: litebus messages --why step-retry')
  }
  for (const { group, at, actor, reason, publishing } of pauses) {
    const contract = contractOfScope(group)
    const named = contract === undefined ? `Handler group ${String(group)}` : `Contract ${contract}`
    const paused = group === undefined ? 'The service' : named
    terminal.out(
      plain(
        `${paused} was paused by ${actor} at ${at.toISOString()}: ${reason}${describeReach(group, publishing)}`,
      ),
    )
  }
  for (const { axis, awaiting, leased, retryScheduled } of axes)
    if (awaiting + leased + retryScheduled > 0)
      terminal.err(
        `What waits in the ${axis}, and why: litebus messages${axis === 'outbox' ? ' --outbox' : ''}`,
      )
  if (axes.some(({ keysBlocked }) => keysBlocked > 0))
    terminal.err('What blocks each key: litebus blocked-keys')
  for (const { axis } of withCancelled)
    terminal.err(
      `What was cancelled in the ${axis}: litebus messages --state cancelled${axis === 'outbox' ? ' --outbox' : ''}`,
    )
  if (axes.some((axis) => failedOf(axis) > 0)) {
    terminal.err('Dead letters by cause: litebus dead-letters groups')
  }
}

async function readStatus(settings: Settings): Promise<Overview & { readonly schema?: SchemaInfo }> {
  if (settings.exported !== undefined) return createOperations({ storage: settings.exported }).overview()
  await using storage = await openDatabase(settings)
  const { installed, expected } = await storage.schema.version()
  // Not `probe()`, which requires write permission. MySQL's storage reports a wrong version in every call.
  const faults =
    installed === expected || !('validate' in storage.schema) ? [] : (await storage.schema.validate()).faults
  if (faults.length > 0) throw new Error(faults.join('; '))
  return { schema: { installed, expected }, ...(await createOperations({ storage }).overview()) }
}

function axesOf({ inbox, outbox }: Pick<Overview, 'inbox' | 'outbox'>): readonly AxisStatus[] {
  return [
    { axis: 'inbox', ...inbox },
    { axis: 'outbox', ...outbox },
  ]
}
