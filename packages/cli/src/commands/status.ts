import type { StatusCounts } from '@litebus/core'
import { openStorage } from '../connections.ts'
import type { Settings } from '../settings.ts'
import { ageOf, json as toJson, table, type Terminal } from '../terminal.ts'

interface AxisStatus extends StatusCounts {
  readonly axis: string
}

/** Prints the counts of waiting, running and dead-lettered messages. */
export async function status(settings: Settings, terminal: Terminal, json: boolean): Promise<void> {
  await using storage = openStorage(settings)
  const { installed, expected } = await storage.schema.version()
  // Not `probe()`, which requires write permission.
  const faults = installed === expected ? [] : (await storage.schema.validate()).faults
  if (faults.length > 0) throw new Error(faults.join('; '))
  const axes: readonly AxisStatus[] = await Promise.all(
    [storage.inbox, storage.outbox].map(async (store) => ({
      axis: store.axis,
      ...(await store.statusCounts()),
    })),
  )
  if (json) {
    terminal.out(toJson({ schema: { installed, expected }, axes }))
    return
  }
  const rows = table(
    axes,
    [
      { title: '', value: ({ axis }) => axis },
      { title: 'waiting', value: ({ awaiting }) => awaiting },
      { title: 'running', value: ({ leased }) => leased },
      { title: 'to be tried again', value: ({ retryScheduled }) => retryScheduled },
      { title: 'dead letters', value: ({ parked }) => parked, isAlarm: true },
      { title: 'blocked keys', value: ({ keysBlocked }) => keysBlocked, isAlarm: true },
      {
        title: 'oldest due for',
        value: ({ oldestDueAgeMs }) => (oldestDueAgeMs === undefined ? '-' : ageOf(oldestDueAgeMs)),
      },
    ],
    terminal,
  )
  terminal.out(rows)
  if (axes.some(({ parked }) => parked > 0)) {
    terminal.err('Dead letters by cause: litebus dead-letters groups')
  }
}
