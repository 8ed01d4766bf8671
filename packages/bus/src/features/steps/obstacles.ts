/* What keeps a run from continuing, although no step has failed. */
import { postpone, type HandlerContext, type LogFields } from '@litebus/core'
import { deploymentDelayMs, errorFields, isolateLogger, type Hold } from '@litebus/core/adapter'
import { createLogThrottle, missingKeyOf, withWiring } from '@litebus/core/internal'
import type { BusPlan } from '../../plan/plan.ts'
import { RunEnd } from './run-end.ts'
import type { RunParts } from './run-parts.ts'
import type { Grace } from './run.ts'

const unavailableMs = 1000
const maxLateMessages = 10_000

interface Obstacles extends Pick<RunParts<unknown>, 'reach' | 'needsVersion' | 'warn' | 'warnOfLoss'> {
  /** Logs an error that is not the fault of the message, and postpones that. */
  readonly unavailable: (error: unknown) => RunEnd
  /**
   * A run cannot see what its handler awaits outside a step, and ends if a sleep is waiting too. If the handler then continues,
   * this wakes the message, and gives its next run in this process the time that was missing.
   */
  readonly onLate: (grace: Grace) => void
  readonly grace: Grace | undefined
}

/** Returns the function that creates them for the run of a row. */
export function createObstacles<TTransaction>({
  options: { clock, logger },
  storage,
}: BusPlan<TTransaction>): (id: string, context: HandlerContext<TTransaction>) => Obstacles {
  const throttle = createLogThrottle(clock)
  const late = new Map<string, Grace>()
  return (id, { contract: { name: contractName }, createdAt = new Date(0) }) => {
    const warn = (text: string, fields?: LogFields): void => {
      if (throttle(contractName + text) > 0) isolateLogger(logger).warn(text, { contractName, ...fields })
    }
    const hold = (afterMs: number, reason: Hold, fields?: LogFields): RunEnd => {
      warn(`a message with steps waits. ${reason.text} ${reason.remedy}`, fields)
      return new RunEnd(() => ({ ...postpone({ afterMs }), hold: { ...reason, detail: 'unclaimed' } }))
    }
    const unavailable = (error: unknown): RunEnd => {
      if (error instanceof RunEnd) return error
      if (missingKeyOf(error) !== undefined)
        return new RunEnd(() => withWiring(postpone({ afterMs: unavailableMs }), { keyError: error }))
      const text = 'Its handler cannot reach its steps or open a transaction.'
      return hold(
        unavailableMs,
        {
          text,
          remedy: 'Check the database, the pool size, and open transactions that have sent it a signal.',
        },
        errorFields(error),
      )
    }
    return {
      warn,
      warnOfLoss(text, fields) {
        isolateLogger(logger).warn(text, { contractName, messageId: id, ...fields })
      },
      unavailable,
      reach: (call) => Promise.resolve(call).catch((error: unknown) => Promise.reject(unavailable(error))),
      needsVersion: (name, version) =>
        hold(deploymentDelayMs(createdAt, clock.now()), {
          text: `Its workflow cannot read version ${String(version)} of ${name}.`,
          remedy: 'Deploy the workflow with that version.',
        }),
      grace: late.get(id),
      onLate(grace) {
        warn(
          'a handler awaited other work outside a step while a sleep, signal or child was waiting, so it has to run again: move that work into a step',
        )
        const [oldest = id] = late.set(id, grace).keys()
        if (late.size > maxLateMessages) late.delete(oldest)
        storage.steps?.workflows?.wake(id).catch(unavailable)
      },
    }
  }
}
