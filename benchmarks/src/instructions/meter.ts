/*
 * Divides an endless series of messages into phases: real statements, from which the stub learns; a warm-up on the
 * stub; windows in which instructions and bytes are counted; and one window for promises, whose hook would distort those.
 */
import { execFileSync } from 'node:child_process'
import { getPriority } from 'node:os'
import { getHeapStatistics, promiseHooks } from 'node:v8'
import type { DriverStub } from './driver-stub.ts'

interface Window {
  /** The number of the file in which Callgrind has stored the instructions. */
  readonly dump: number
  readonly bytes: number
  readonly roundTrips: number
}

/** What a meter has counted. */
export interface Tally {
  /** The number of messages in each window. */
  readonly messages: number
  readonly windows: readonly Window[]
  readonly promises: number
}

export interface Meter {
  /** Has to be called for each message. Returns false once the tally is complete. */
  readonly count: () => boolean
  readonly tally: Promise<Tally>
}

/** The number of messages that reach the server. */
export const realMessages = 150
const messages = 300
const windowCount = 5
let dumps = 0

/** Without `hasCallgrind`, as under a profiler, no instructions are counted. */
export function createMeter(stub: DriverStub, warmUp: number, hasCallgrind: boolean): Meter {
  const { promise: tally, resolve } = Promise.withResolvers<Tally>()
  const instrument = (state: 'on' | 'off'): void => {
    if (hasCallgrind)
      execFileSync('vgdb', [`--pid=${String(process.pid)}`, 'instrumentation', state], { stdio: 'ignore' })
  }
  const totals = (): Window => {
    // Callgrind is told to write a dump before this function of libuv, which nothing else calls.
    getPriority()
    return { dump: ++dumps, bytes: getHeapStatistics().total_allocated_bytes, roundTrips: stub.roundTrips() }
  }

  /** Yields the number of messages until its next step. */
  function* phases(): Generator<number> {
    stub.answer()
    yield warmUp
    instrument('on')
    const windows: Window[] = []
    while (windows.length < windowCount) {
      globalThis.gc?.({ type: 'minor' })
      const before = totals()
      yield messages
      const after = totals()
      windows.push({
        dump: after.dump,
        bytes: after.bytes - before.bytes,
        roundTrips: after.roundTrips - before.roundTrips,
      })
    }
    instrument('off')
    let promises = 0
    const stop = promiseHooks.onInit(() => (promises += 1)) as () => void
    yield messages
    stop()
    resolve({ messages, windows, promises })
  }

  stub.learn()
  const steps = phases()
  let left = realMessages
  return {
    tally,
    count() {
      if (--left === 0) left = (steps.next().value as number | undefined) ?? 0
      return left > 0
    },
  }
}
