import { expect, it } from '@jest/globals'
import { PoolReserve } from '../src/transaction/pool-reserve.ts'

it('keeps the last connection from a burst of slow handlers, but gives it to a group that has none', async () => {
  const reserve = new PoolReserve()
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
