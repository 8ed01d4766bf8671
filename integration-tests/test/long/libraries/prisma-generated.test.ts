import { mkdir, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, it } from '@jest/globals'
import { cachedPackage } from '../../../support/services/cached-packages.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { createOwnedHome } from '../../../support/services/owned-home.ts'
import { runCommand } from '../../../support/services/run-command.ts'

const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url))

const files = {
  'package.json': '{ "type": "module" }',
  'schema.prisma': `
    generator client {
      provider            = "prisma-client"
      output              = "generated"
      importFileExtension = "ts"
    }
    datasource db {
      provider = "postgresql"
    }
    model Order {
      id String @id
    }
    model Invoice {
      id    BigInt   @id
      total Decimal
      dueAt DateTime
      scan  Bytes
    }`,
  'tsconfig.json': JSON.stringify({
    extends: here('../../../../tsconfig.test.json'),
    compilerOptions: { typeRoots: [here('../../../../node_modules/@types')] },
    include: ['main.ts', 'billing.ts'],
  }),
  'billing.ts': `
    import { createBus, defineWorkflow } from '@litebus/bus'
    import { defineHandler, defineJob, registerClass, silentLogger as logger } from '@litebus/core'
    import { prismaStorage } from '@litebus/storage-postgres/prisma'
    import { postgresStorage } from '@litebus/storage-postgres'
    import { PrismaPg } from '@prisma/adapter-pg'
    import { z } from 'zod'
    import { Prisma, PrismaClient, type Invoice } from './generated/client.ts'

    registerClass('Decimal', Prisma.Decimal)

    const connection = process.argv[2] ?? ''
    const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: connection }) })
    await prisma.$executeRaw\`create table "Invoice" (id bigint primary key, total numeric, "dueAt" timestamp(3), scan bytea)\`
    const schema = z.object({ id: z.bigint(), total: z.instanceof(Prisma.Decimal), dueAt: z.date() })
    const remind = defineJob({ name: 'remind', version: 1, schema, result: schema })
    const bill = defineJob<bigint, Invoice>({ name: 'bill', version: 1 })
    const workflow = defineWorkflow({
      contract: bill,
      transaction: (work) => prisma.$transaction(work),
      async handle(id, { step, transactionalStep, run, sleep }) {
        const data = { id, total: '0.1', dueAt: new Date(0), scan: new Uint8Array([7]) }
        await transactionalStep('create', ({ transaction }) => (transaction as Prisma.TransactionClient).invoice.create({ data }))
        const invoice = await step('read', () => prisma.$extends({}).invoice.findUniqueOrThrow({ where: { id } }))
        const { result } = await run('remind', remind, invoice)
        await sleep('replay', 1)
        return { ...invoice, total: result.total.plus(invoice.total) }
      },
    })
    const handlers = [workflow, defineHandler({ contract: remind, handle: (one) => ({ ...one, total: one.total.times(2) }) })]
    const bus = createBus({ service: 'billing', storage: prismaStorage(postgresStorage({ connection, schema: 'billing', logger })), handlers, logger })
    await bus.start()
    const outcome = await bus.jobOf(bill, (await bus.send(bill, 2n ** 62n)).id).wait({ timeoutMs: 60_000 })
    if (outcome.state !== 'succeeded') throw new Error(JSON.stringify(outcome))
    const { id, total, dueAt, scan } = outcome.result
    console.log(JSON.stringify([String(id + 1n), total.toFixed(20), dueAt.getTime(), scan[0]]))
    await bus.stop()
    await prisma.$disconnect()`,
  'main.ts': `
    import { defineContract } from '@litebus/core'
    import { createOutbox } from '@litebus/outbox'
    import { postgresStorage } from '@litebus/storage-postgres'
    import { kyselyStorage } from '@litebus/storage-postgres/kysely'
    import { prismaStorage } from '@litebus/storage-postgres/prisma'
    import { PrismaPg } from '@prisma/adapter-pg'
    import type { Accepting, Exactly } from ${JSON.stringify(here('../../../support/libraries/accepted-handles.ts'))}
    import { PrismaClient, type Prisma } from './generated/client.ts'

    export const transaction: Exactly<Accepting<Prisma.TransactionClient>, 'prisma'> = true
    export const client: Exactly<Accepting<PrismaClient>, never> = true

    const connection = process.argv[2] ?? ''
    const placed = defineContract<{ readonly id: string }>({ name: 'order-placed', version: 1 })
    const storage = postgresStorage({ connection })
    await storage.schema.migrate()
    const outbox = createOutbox({ store: prismaStorage(storage).outbox, contracts: [placed] })
    const ofKysely = createOutbox({ store: kyselyStorage(storage).outbox, contracts: [placed] })
    const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: connection }) })
    await prisma.$executeRaw\`create table "Order" (id text primary key)\`

    export function refused(transaction: Prisma.TransactionClient): void {
      // @ts-expect-error: the transaction of another library
      void ofKysely.enqueue(placed, { id: '' }, { transaction })
      // @ts-expect-error: no transaction
      void outbox.enqueue(placed, { id: '' }, { transaction: prisma })
    }

    await prisma.$transaction(async (transaction) => {
      await outbox.enqueue(placed, await transaction.order.create({ data: { id: 'plain' } }), { transaction })
    })
    await prisma.$extends({}).$transaction(async (transaction) => {
      await outbox.enqueue(placed, await transaction.order.create({ data: { id: 'extended' } }), { transaction })
    })
    const undone = await prisma
      .$transaction(async (transaction) => {
        await outbox.enqueue(placed, await transaction.order.create({ data: { id: 'undone' } }), { transaction })
        throw new Error('undone')
      })
      .catch((error: Error) => error.message)
    const messages = await prisma.$queryRaw<unknown[]>\`select 1 from litebus.outbox_message\`
    console.log(JSON.stringify({ undone, orders: await prisma.order.count(), messages: messages.length }))
    await Promise.all([prisma.$disconnect(), storage.close()])`,
}

await describeWithServices('a client that prisma generate wrote', ['postgres'], ({ postgres }) => {
  it('has transactions that compile with the stores of Prisma alone and commit with their messages, and rows that keep their types', async () => {
    await using home = await createOwnedHome('litebus-prisma-')
    await using database = await postgres.createDatabase()
    const cwd = join(home.path, 'project')
    await mkdir(cwd)
    await symlink(here('../../../node_modules'), join(cwd, 'node_modules'))
    for (const [name, text] of Object.entries(files)) await writeFile(join(cwd, name), text)
    // Generating needs no schema engine; unless one is named, the command downloads it. Nor may it look for updates.
    const env = { ...process.env, PRISMA_SCHEMA_ENGINE_BINARY: process.execPath, CHECKPOINT_DISABLE: '1' }
    const node = (...args: readonly string[]): Promise<string> =>
      runCommand(process.execPath, args, { cwd, env, timeoutMs: 120_000 })

    await node(join(await cachedPackage('prisma', '7.10.1'), 'build/index.js'), 'generate', '--no-hints')
    await node(here('../../../../node_modules/typescript/bin/tsc'))
    const printed = await node('--conditions=@litebus/source', 'main.ts', database.url)

    expect(JSON.parse(printed)).toEqual({ undone: 'undone', orders: 2, messages: 2 })
    const billed = await node('--conditions=@litebus/source', 'billing.ts', database.url)
    expect(JSON.parse(billed)).toEqual(['4611686018427387905', '0.30000000000000000000', 0, 7])
  }, 400_000)
})
