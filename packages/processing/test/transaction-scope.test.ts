import { AsyncLocalStorage } from 'node:async_hooks'
import { afterEach, expect, it, jest } from '@jest/globals'
import { createTransactionScope } from '../src/handlers/transaction-scope.ts'
import { silentLogger, systemClock, type Clock } from '@litebus/core'

afterEach(() => void jest.useRealTimers())

/** Returns a write of code that has outlived a rollback. */
async function lateWrite(clock: Clock) {
  const scope = createTransactionScope<string>(clock, silentLogger)
  const transaction = { value: 'transaction', committed: Promise.resolve(false) }
  const late = await scope.run(transaction, () => AsyncLocalStorage.snapshot())
  return () => late(() => scope.join(() => Promise.resolve('written')))
}

it('a frozen process does not use up the minute in which late writes are refused', async () => {
  jest.useFakeTimers()
  let frozenMs = 0
  const write = await lateWrite({ ...systemClock, monotonic: () => performance.now() + frozenMs })
  frozenMs = 3_600_000
  await expect(write()).rejects.toMatchObject({ name: 'TransactionEndedError' })
  jest.advanceTimersByTime(50_000)
  await expect(write()).rejects.toMatchObject({ name: 'TransactionEndedError' })
  jest.advanceTimersByTime(10_000)
  expect([await write(), jest.getTimerCount()]).toEqual(['written', 0])
})

it('a rollback does not keep the process alive', async () => {
  const timers = () => process.getActiveResourcesInfo().filter((kind) => kind === 'Timeout').length
  const before = timers()
  await lateWrite(systemClock)
  await lateWrite({
    ...systemClock,
    schedule: (...given) => ({ cancel: systemClock.schedule(...given).cancel }),
  })
  expect(timers()).toBe(before)
})
