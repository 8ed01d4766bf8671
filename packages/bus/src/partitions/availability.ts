import { StoreUnavailableError, type Clock } from '@litebus/core'
import { withTimeout } from '@litebus/core/adapter'
import { isStoreOutage } from '@litebus/core/internal'

/** A partition that takes longer counts as down. It is below the time for which an ingress waits for its probe. */
export const patienceMs = 3000
/** How long a success or a failure is relied on. */
const maxAgeMs = 2000

/** Whether one partition takes writes, as this process has last seen. It is probed only while somebody asks. */
export interface Availability {
  /** Probes first, unless it has a recent result. While it is down, the probe runs in the background. */
  isUp(): Promise<boolean>
  /** Returns undefined if the partition is down, or turns out to be. The write may still commit then. */
  attempt<T>(write: () => Promise<T>): Promise<T | undefined>
}

/** Creates the availability of a partition. */
export function createAvailability(probe: () => Promise<void>, clock: Clock): Availability {
  let last = { isUp: true, at: Number.NEGATIVE_INFINITY }
  let probing: Promise<void> | undefined
  const note = (isUp: boolean): void => {
    last = { isUp, at: clock.monotonic() }
  }
  const onLate = (): Error => new StoreUnavailableError('A partition did not answer')
  const inTime = <T>(work: Promise<T>): Promise<T> =>
    withTimeout(work, { clock, limitMs: patienceMs, onLate })
  const refresh = async (): Promise<void> => {
    if (clock.monotonic() - last.at < maxAgeMs) return
    await (probing ??= inTime(probe())
      .then(
        () => true,
        () => false,
      )
      .then(note)
      .finally(() => (probing = undefined)))
  }
  const isDown = (): boolean => {
    if (!last.isUp) void refresh()
    return !last.isUp
  }
  return {
    async isUp() {
      if (!isDown()) await refresh()
      return last.isUp
    },
    async attempt(write) {
      if (isDown()) return undefined
      try {
        return await inTime(write())
      } catch (error) {
        if (!isStoreOutage(error)) throw error
        note(false)
        return undefined
      }
    },
  }
}
