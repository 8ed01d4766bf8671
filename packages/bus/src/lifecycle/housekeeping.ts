import { noTelemetry } from '@litebus/core'
import { errorFields, isolateLogger, isolateTelemetry, unrecordedWhile } from '@litebus/core/adapter'
import { inFreshContext } from '@litebus/core/internal'
import type { BusPlan } from '../plan.ts'

/** Does one bounded batch of periodic work, and returns whether more may be left. */
export type Chore = () => Promise<boolean>

/** Runs the chores in turns until all are done, or the time is over. One that fails is logged, and not repeated. */
export async function runChores<TTransaction>(
  chores: readonly Chore[],
  { options: { logger, telemetry = noTelemetry } }: BusPlan<TTransaction>,
  isOver: () => boolean,
): Promise<void> {
  const waiting = [...chores]
  for (let chore = waiting.shift(); chore !== undefined && !isOver(); chore = waiting.shift()) {
    try {
      if (await unrecordedWhile(isolateTelemetry(telemetry), () => inFreshContext(chore))) waiting.push(chore)
    } catch (error) {
      if (!isOver())
        isolateLogger(logger).warn('housekeeping has failed: the next drain tries again', errorFields(error))
    }
  }
}
