import { describe, expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { noTelemetry } from '@litebus/core'
import { runRetentionLoop } from '@litebus/core/internal'
import { memoryStorage } from '@litebus/storage-memory'

/** Starts a loop whose runs return the given results in order; later runs delete nothing. */
function loopOver(
  answers: readonly (number | Error)[],
  { clock = manualClock(), store = {} } = {},
): {
  readonly clock: ReturnType<typeof manualClock>
  readonly calls: readonly number[]
  readonly errors: readonly unknown[]
  readonly stop: () => Promise<void>
} {
  const [calls, errors, left, ending]: [number[], unknown[], (number | Error)[], AbortController] = [
    [],
    [],
    [...answers],
    new AbortController(),
  ]
  const ended = runRetentionLoop({
    clock,
    signal: ending.signal,
    random: () => 0.5,
    telemetry: noTelemetry,
    retention: true,
    store,
    chore: 'messages',
    warn: () => undefined,
    onError: (error) => errors.push(error),
    run({ limit }) {
      calls.push(limit)
      const answer = left.shift() ?? 0
      return answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer)
    },
  })
  return {
    clock,
    calls,
    errors,
    stop() {
      ending.abort()
      return ended
    },
  }
}

describe('the retention loop', () => {
  it('runs on one of the instances of a store, and on another when that has ended', async () => {
    const clock = manualClock()
    const shared = { clock, store: memoryStorage({ clock }).inbox }
    const [first, second] = [loopOver([1000], shared), loopOver([], shared)]
    await clock.advance(100_000)
    expect([first.calls.length, second.calls.length]).toEqual([3, 0])
    await first.stop()
    await clock.advance(120_000)
    expect(second.calls).toHaveLength(1)
    await second.stop()
  })

  it('runs once a minute, and again at once while there is more to delete', async () => {
    const { clock, calls, stop } = loopOver([1000, 1000, 12])
    await clock.advance(29_999)
    expect(calls).toEqual([])
    await clock.advance(1)
    await clock.advance(100)
    expect(calls).toEqual([1000, 1000, 1000])
    await clock.advance(59_000)
    expect(calls).toHaveLength(3)
    await clock.advance(1000)
    expect(calls).toHaveLength(4)
    await stop()
    await clock.advance(600_000)
    expect(calls).toHaveLength(4)
  })

  it('runs again a minute after a failure', async () => {
    const fault = new Error('out of reach')
    const { clock, calls, errors, stop } = loopOver([fault, 5])
    await clock.advance(30_000)
    expect(errors).toEqual([fault])
    await clock.advance(60_000)
    expect(calls).toHaveLength(2)
    await stop()
  })
})
