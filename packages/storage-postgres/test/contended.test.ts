import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { silentLogger } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import pg from 'pg'
import { createContended } from '../src/pool/contended.ts'
import { createLockMonitor } from '../src/pool/lock-monitor.ts'
import { translateError } from '../src/errors/translate-error.ts'

/** A server on which the lock of a call takes `waits[lock]` to get. Two blocked calls have the slots for lock waits. */
function arrange(waits: Record<string, number>) {
  const clock = manualClock()
  const source = {
    pool: new pg.Pool(),
    clock,
    logger: silentLogger,
    connectTimeoutMs: 10_000,
    statementTimeoutMs: 10_000,
  }
  const run = () => Promise.resolve([])
  const contended = createContended(
    source,
    createLockMonitor(clock, run),
    async (lock, work, timeoutMs = 0) => {
      const waitMs = waits[lock] ?? Infinity
      await sleep(clock, Math.min(waitMs, timeoutMs))
      if (waitMs > timeoutMs) throw translateError({ message: '', severity: 'ERROR', code: '55P03' }, lock)
      return work(run)
    },
  )
  const applied: string[] = []
  const call = (lock: string, name = lock) =>
    void contended({ doing: lock, lock }, () => Promise.resolve(applied.push(name))).catch(String)
  call('blocked')
  call('also blocked')
  return { applied, call, clock }
}

it('applies the calls for one lock in their order, even if the first is between two tries', async () => {
  const waits = { timer: Infinity }
  const { applied, call, clock } = arrange(waits)
  call('timer', 'older')
  await clock.advance(600)
  waits.timer = 1
  call('timer', 'newer')
  await clock.advance(2000)
  expect(applied).toEqual(['older', 'newer'])
})

it('lets a call for a busy lock wait in the server, in turn with the blocked ones', async () => {
  const { applied, call, clock } = arrange({ busy: 300 })
  call('busy')
  await clock.advance(2000)
  expect(applied).toEqual(['busy'])
})
