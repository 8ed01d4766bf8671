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
    }`,
  'tsconfig.json': JSON.stringify({
    extends: here('../../../../tsconfig.test.json'),
    compilerOptions: { typeRoots: [here('../../../../node_modules/@types')] },
    include: ['main.ts'],
  }),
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
  it('has transactions that compile with the stores of Prisma alone, and commit with their messages', async () => {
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
  }, 400_000)
})
