import { afterAll, expect, it } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, defineJob, silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { typeOrmStorage } from '@litebus/storage-postgres/typeorm'
import { DataSource, type EntityManager } from 'typeorm'
import { journalSaga } from '../../../support/sagas/journal-saga.ts'
import { postgres } from '../../../support/services/index.ts'

const database = await (await postgres()).migratedDatabase()
const source = await new DataSource({ type: 'postgres', url: database.url }).initialize()
afterAll(async () => {
  await source.destroy()
  await database[Symbol.asyncDispose]()
})

const ship = defineContract<number>({ name: 'ship', version: 1 })
const opened = defineContract<string>({ name: 'opened', version: 1 })
const flow = defineJob<string>({ name: 'flow', version: 1 })
const transaction = (work: (manager: EntityManager) => Promise<void>) => source.transaction(work)

it.each([
  ['a workflow', flow],
  ['a saga', opened],
])('a send of the bus rolls back with the transaction that %s has opened with its ORM', async (_, start) => {
  let attempts = 0
  const shipped: number[] = []
  async function requestShipment(): Promise<string[]> {
    await bus.send(ship, (attempts += 1))
    if (attempts === 1) throw new Error('the stock service is busy')
    return []
  }
  await using bus = await createTestBus<EntityManager>({
    storage: typeOrmStorage(postgresStorage({ connection: database.url })),
    logger: silentLogger,
    handlers: [
      defineHandler({ contract: ship, handle: (attempt) => void shipped.push(attempt) }),
      defineWorkflow({
        contract: flow,
        transaction,
        async handle(_order, { transactionalStep }) {
          await transactionalStep('ship', requestShipment)
        },
      }),
    ],
    sagas: [
      journalSaga({
        transaction,
        steps: (steps) => [steps.start(opened, { key: () => 'order', handle: requestShipment })],
      }),
    ],
  })
  await bus.send(start, 'order')
  await bus.runUntilIdle()
  await bus.advance(60_000)
  await bus.runUntilIdle()
  expect(shipped).toEqual([2])
})
