import { consoleLogger, isolateLogger, commandLine } from '@litebus/core/internal'
import type { ResolvedBusOptions } from './bus-options.ts'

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
