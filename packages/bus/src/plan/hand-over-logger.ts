import { consoleLogger } from '@litebus/core'
import { isolateLogger } from '@litebus/core/adapter'
import { processWide } from '@litebus/core/internal'
import type { ResolvedBusOptions } from './bus-options.ts'

/** The CLI sets this. The logger of an application may write to standard output, where the CLI prints its result. */
const commandLine = processWide('commandLine', () => ({ isRunning: false }))

/**
 * Offers the logger of a bus to its storages and its transport. The default logger is not offered, so that a part which
 * several buses share gets the first logger that the application has chosen.
 */
export function handOverLogger<TTransaction>({
  storage,
  transport,
  logger,
}: ResolvedBusOptions<TTransaction>): void {
  if (logger === consoleLogger || commandLine.isRunning) return
  for (const part of [storage, ...(storage.partitions?.stores.values() ?? []), transport])
    part?.adoptLogger?.(isolateLogger(logger))
}
