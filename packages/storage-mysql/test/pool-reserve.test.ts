import { expect, it } from '@jest/globals'
import { PoolReserve } from '../src/transaction/pool-reserve.ts'

it('keeps the last connection from a burst of slow handlers, but gives it to a group that has none', async () => {
  const reserve = new PoolReserve()
  reserve.addWorkers({ handlers: 4, steps: 0, signal: new AbortController().signal })
  const admitted: string[] = []
  async function take(worker: string) {
    const endTurn = await reserve.take({ size: 3, patienceMs: 0, worker, onLast: () => undefined }, undefined)
    admitted.push(worker)
    return endTurn
  }
  const [endFirst] = await Promise.all([take('invoices'), take('invoices')])
  const third = take('invoices')
  const endMail = await take('mail')
  expect(admitted).toEqual(['invoices', 'invoices', 'mail'])
  endMail()
  endFirst()
  await third
  expect(admitted).toHaveLength(4)
})

it('applies only while the workers of all services can run more transactions than the pool has connections', () => {
  const reserve = new PoolReserve()
  const [first, second] = [new AbortController(), new AbortController()]
  expect(reserve.demand).toBe(0)
  const ofFirst = { handlers: 2, steps: 8, signal: first.signal }
  reserve.addWorkers(ofFirst)
  reserve.addWorkers(ofFirst)
  reserve.addWorkers({ handlers: 3, steps: 0, signal: second.signal })
  expect(reserve.demand).toBe(5)
  reserve.noteStep()
  expect(reserve.demand).toBe(13)
  first.abort()
  expect(reserve.demand).toBe(3)
})
