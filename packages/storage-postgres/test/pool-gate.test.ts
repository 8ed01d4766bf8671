import { expect, it, jest } from '@jest/globals'
import { PoolGate } from '../src/pool/pool-gate.ts'
import type { PostgresPoolClient } from '../src/sql/postgres-client.ts'

it.each([
  [2, false],
  [20, true],
])('four callers with %i statements of 20 ms each run concurrently: %s', async (statements, overlap) => {
  let now = 0
  const clock = jest.spyOn(performance, 'now').mockImplementation(() => now)
  const gate = PoolGate.of({ connect: () => undefined })
  let running = 0
  let most = 0
  const statement = async () => {
    most = Math.max(most, ++running)
    await Promise.resolve()
    now += 20
    running -= 1
  }
  const caller = async () => {
    for (let count = 0; count < statements; count++) await gate.inTurn(statement)
  }
  await Promise.all(Array.from({ length: 4 }, caller))
  clock.mockRestore()
  expect(most > 1).toBe(overlap)
})

it('gives up no second connection for a pool that is still refused, before it could take back the first', async () => {
  const clock = jest.spyOn(performance, 'now').mockReturnValue(60_000)
  const release = jest.fn()
  const client = { release } as unknown as PostgresPoolClient
  const busy = PoolGate.of({
    connect(answer) {
      answer(undefined, client)
    },
  })
  let refusal = Promise.withResolvers<undefined>()
  const refused = PoolGate.of({
    connect(answer) {
      answer(
        Object.assign(new Error('too many connections for role'), { code: '53300', severity: 'FATAL' }),
        undefined,
      )
      refusal.resolve(undefined)
    },
  })
  const waiter = () => undefined
  for (let count = 0; count < 8; count++) busy.connect(waiter)
  refused.connect(waiter)
  refused.connect(waiter)
  for (const afterMs of [0, 500, 1500, 2500]) {
    clock.mockReturnValue(60_000 + afterMs)
    refusal = Promise.withResolvers()
    await refusal.promise
    busy.giveBack(client)
  }
  refused.cancel(waiter)
  clock.mockRestore()
  expect(release.mock.calls.map(([error]) => error !== undefined)).toEqual([true, false, false, true])
})

it('tries one login at a time after a pause while logins fail, and all at once when one has succeeded', async () => {
  const refusal = Object.assign(new Error('wrong password'), { code: '28P01', severity: 'FATAL' })
  const client = {} as PostgresPoolClient
  let isRefused = true
  let logins = 0
  const gate = PoolGate.of({
    connect(answer) {
      logins += 1
      setImmediate(answer, isRefused ? refusal : undefined, isRefused ? undefined : client)
    },
  })
  const connect = () =>
    new Promise((resolve) => {
      gate.connect((error, granted) => {
        resolve(error ?? granted)
      })
    })
  expect(await connect()).toBe(refusal)

  const refused = [connect(), connect(), connect()]
  expect(logins).toBe(1)
  expect(await Promise.all(refused)).toEqual([refusal, refusal, refusal])
  expect(logins).toBe(2)

  isRefused = false
  expect(await Promise.all([connect(), connect()])).toEqual([client, client])
  void Promise.all([connect(), connect()])
  expect(logins).toBe(6)
})
