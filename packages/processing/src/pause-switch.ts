import type { Clock } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { alignedClock } from '@litebus/core/internal'
import type { ResolvedProcessorOptions } from './processor-options.ts'

const intervalMs = 2000

/** Switches read at the same moment, so that their store can answer them with one query. */
const alignedClocks = new WeakMap<Clock, Clock>()

/** Follows the pause that an operator has set for a group on all instances. */
export interface PauseSwitch {
  /** Whether the group was paused at the last read. */
  readonly isOn: boolean
  /** False until the first read has succeeded. Nothing may be leased before, or a restart would bypass a pause. */
  readonly isKnown: boolean
  /** Reads the desired state. */
  read(): Promise<void>
  /** Reads it regularly until the signal aborts. */
  follow(signal: AbortSignal): Promise<void>
}

/** Creates the switch of a processor. Without `control`, it is always off. */
export function createPauseSwitch(
  {
    control,
    group,
    name,
    clock,
    logger,
  }: Pick<ResolvedProcessorOptions<never>, 'control' | 'group' | 'name' | 'clock' | 'logger'>,
  onChange: () => void,
): PauseSwitch {
  const aligned = alignedClocks.get(clock) ?? alignedClock(clock)
  alignedClocks.set(clock, aligned)
  const pause = {
    isOn: false,
    isKnown: control === undefined,
    async read() {
      const isOn = ((await control?.desiredState(group)) ?? 'running') !== 'running'
      pause.isKnown = true
      if (isOn === pause.isOn) return
      pause.isOn = isOn
      if (isOn)
        logger.warn(
          'an operator has paused the handlers: litebus status shows the pause, and litebus resume [group] ends it',
          {
            processor: name,
            group,
          },
        )
      else logger.info('an operator has resumed the handlers', { processor: name, group })
      onChange()
    },
    async follow(signal: AbortSignal) {
      while (control !== undefined) {
        await sleep(aligned, intervalMs, signal)
        if (signal.aborted) return
        // The last known state stays in effect during an outage, which the lease calls and health checks report.
        if (pause.isKnown) await pause.read().catch(() => undefined)
      }
    },
  }
  return pause
}
