import { expect, it } from '@jest/globals'
import { createBus, defineWorkflow } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { prismaStorage } from '@litebus/storage-postgres/prisma'
import { testDatabase } from '../../../support/storages/test-database.ts'

const ship = defineContract<string>({ name: 'ship', version: 1 })
const pack = defineJob<null, null>({ name: 'pack', version: 1 })
const fulfil = defineJob<null, unknown>({ name: 'fulfil', version: 1 })

it('lets a plain step send once through its context under requireTransaction, and refuses other sends', async () => {
  await using database = await testDatabase('PostgreSQL')
  const shipped: string[] = []
  const workflow = defineWorkflow({
    contract: fulfil,
    handle: (_, { step }): Promise<string> =>
      step(
        'tell',
        async ({ send, schedule, attempt }) => {
          await send(ship, 'now')
          await schedule(ship, 'later', { key: 'later', afterMs: 0 })
          if (attempt === 1) throw new Error('the first attempt fails')
          return bus.send(ship, 'bare').then(() => 'sent', String)
        },
        { maxAttempts: 2 },
      ),
  })
  await using bus = createBus({
    storage: postgresStorage({ connection: database.url }),
    requireTransaction: true,
    logger: silentLogger,
    handlers: [workflow, defineHandler({ contract: ship, handle: (id) => void shipped.push(id) })],
  })
  await bus.start()
  const { id } = await bus.transaction(() => bus.send(fulfil, null))
  expect(await bus.jobOf(fulfil, id).wait({ timeoutMs: 30_000 })).toMatchObject({
    state: 'succeeded',
    result: expect.stringContaining('requireTransaction'),
  })
  await bus.drain()
  expect(shipped.toSorted()).toEqual(['later', 'now'])
})

it('fails a child job without the option transaction at once, and logs what to add', async () => {
  await using database = await testDatabase('PostgreSQL')
  const warnings: string[] = []
  let runs = 0
  await using bus = createBus({
    storage: prismaStorage(postgresStorage({ connection: database.url })),
    logger: { ...silentLogger, warn: (text) => void warnings.push(text) },
    handlers: [
      defineHandler({ contract: pack, handle: () => null }),
      defineWorkflow({ contract: fulfil, handle: (_, { run }) => (runs++, run('pack', pack, null)) }),
    ],
  })
  await bus.start()
  const { id } = await bus.send(fulfil, null)
  expect(await bus.jobOf(fulfil, id).wait({ timeoutMs: 30_000 })).toMatchObject({ state: 'failed' })
  expect(runs).toBe(1)
  expect(warnings).toContainEqual(expect.stringContaining('(work) => prisma.$transaction(work)'))
})
