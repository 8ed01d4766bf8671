import { stripTypeScriptTypes } from 'node:module'
import { compileFunction } from 'node:vm'
import { expect, it } from '@jest/globals'
import { asyncApiOf, createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger, type MessageContract } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { postgresTransport } from '@litebus/transport-postgres'
import { z } from 'zod'
import { litebus } from '../../../../packages/cli/test/run-litebus.ts'
import { contracts } from '../../../support/contracts/check-documents.ts'
import { examplesOf } from '../../../support/readmes/read-examples.ts'
import { eventually, postgres } from '../../../support/services/index.ts'

type Contract = MessageContract<{ id: string; total?: number; cents?: number }>

async function contractsOfGuide(): Promise<[Contract, Contract]> {
  const example = (await examplesOf(['docs/guides/contracts.md'])).find(({ name }) =>
    name.endsWith('order-placed'),
  )
  const code = stripTypeScriptTypes(example?.code ?? '').replaceAll(/^import .*|^export /gm, '')
  return Reflect.apply(compileFunction(`${code}; return [v1, v2]`, ['defineContract', 'z']), undefined, [
    defineContract,
    z,
  ]) as never
}

it('takes two services from version 1 to 2 under traffic, and handles each event once and in order', async () => {
  const [v1, v2] = await contractsOfGuide()
  await using database = await (await postgres()).createDatabase()
  await using scope = new AsyncDisposableStack()
  const connection = { connectionString: database.url, max: 3 }
  const parts = () => ({
    storage: postgresStorage({ connection }),
    transport: postgresTransport({ connection }),
    logger: silentLogger,
  })
  const billed: number[] = []
  const billing = (contract: Contract) => {
    const handler = defineHandler({
      contract,
      handle: ({ total = 0, cents = 0 }) => void billed.push(contract === v1 ? total * 100 : cents),
    })
    return scope.use(createBus({ service: 'billing', ...parts(), handlers: [handler] }))
  }
  const orders = (contract: Contract) =>
    scope.use(createBus({ service: 'orders', ...parts(), publishes: [contract] }))
  const [orders1, orders2] = [orders(v1), orders(v2)]
  const [billing1, billing2, billing3] = [billing(v1), billing(v2), billing({ ...v2, upcast: {} })]
  type Bus = typeof orders1
  const check = async (old: Bus, next: Bus, other: Bus) =>
    (await contracts(asyncApiOf(next), asyncApiOf(other), '--previous', asyncApiOf(old))).code
  const versions = async (service: string) =>
    (await litebus(['versions', '--database', database.url, '--service', service])).out

  const sent: number[] = []
  const underTraffic = async (publishers: readonly Bus[], step: Promise<unknown>) => {
    const state = { isOver: false }
    const ended = step.finally(() => (state.isOver = true))
    for (let round = 0; round < 10 || !state.isOver; round += 1)
      for (const bus of publishers) {
        const total = sent.length
        sent.push(total * 100)
        const order = bus === orders1 ? { id: 'a', total } : { id: 'a', cents: total * 100 }
        await bus.publish(bus === orders1 ? v1 : v2, order, { orderingKey: 'k' })
      }
    await ended
  }
  const caughtUp = () =>
    eventually(
      () => {
        expect(billed).toEqual(sent)
      },
      { expectation: 'all events are handled' },
    )
  await billing1.start()
  await orders1.start()
  expect(await check(orders1, orders2, billing1)).toBe(3)

  expect(await check(billing1, billing2, orders1)).toBe(0)
  await underTraffic([orders1], billing2.start())
  await underTraffic([orders1], billing1.stop())

  expect(await check(orders1, orders2, billing2)).toBe(0)
  await underTraffic([orders1], orders2.start())
  await underTraffic([orders1, orders2], Promise.resolve())
  await underTraffic([orders2], orders1.stop())
  await caughtUp()

  await eventually(
    async () => {
      expect(await versions('billing')).toMatch(/^order.placed +1( +0){5} +unused$/m)
    },
    { expectation: 'version 1 is gone' },
  )
  expect(await versions('orders')).toMatch(/^order.placed +1( +0){4} +[1-9]/m)
  expect(await check(billing2, billing3, orders2)).toBe(0)
  await underTraffic([orders2], billing3.start())
  await underTraffic([orders2], billing2.stop())
  await caughtUp()
})
