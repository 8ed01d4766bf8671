import { randomBytes } from 'node:crypto'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { createExampleProject, type ExampleProject } from '../../../support/readmes/example-project.ts'
import { readPage } from '../../../support/readmes/pages.ts'
import { examplesOf } from '../../../support/readmes/read-examples.ts'
import { describeMysql } from '../../../support/services/mysql/describe-mysql.ts'
import { queryMysql } from '../../../support/services/mysql/query-mysql.ts'
import type { MysqlService } from '../../../support/services/services.ts'

const guide = 'docs/storages/mysql.md'
const examples = await examplesOf([guide, 'examples/orms/mysql.md'])
const programs = examples.filter(({ runnable }) => runnable)

/** How each library's block begins a transaction, as in the table of the guide. */
const transactions = {
  mysql2: `const own = await pool.getConnection()
    await own.beginTransaction()
    await send(own)
    await own.commit()
    own.release()`,
  drizzle: 'await db.transaction(async (tx) => send(tx))',
  kysely: 'await db.transaction().execute(async (trx) => send(trx))',
  knex: 'await knex.transaction(async (trx) => send(trx))',
  prisma: 'await prisma.$transaction(async (tx) => send(tx))',
  typeorm: 'await dataSource.transaction(async (manager) => send(manager))',
  'mikro-orm': 'await orm.em.fork().transactional(async (em) => send(em))',
  sequelize: 'await sequelize.transaction(async (transaction) => send(transaction))',
}

const serviceWith = (library: string, transaction: string): string => `
  ${examples.find(({ code }) => code.includes(`'@litebus/storage-mysql/${library}'`))?.code ?? ''}
  import { createBus } from '@litebus/bus'
  import { defineContract, handlersFor } from '@litebus/core'

  const contract = defineContract<string>({ name: 'ship-order', version: 1 })
  const shipping = handlersFor(storage).defineTransactionalHandler({ contract, handle: (id) => console.log(id) })
  const bus = createBus({ service: 'shop', storage, handlers: [shipping], requireTransaction: true })
  await bus.start()
  const send = (transaction: Parameters<Parameters<typeof storage.transaction>[0]>[0]) =>
    bus.send(contract, 'shipped', { transaction })
  ${transaction}
  await bus.transaction(send)
  await bus.drain()
  await bus.stop()
  process.exit()`

/** Stands in for the client that Prisma generates in a user's project. */
const prismaClient = `
  import type { PrismaMariaDb } from '@prisma/adapter-mariadb'
  import { getPrismaClient } from '@prisma/client/runtime/client'
  import { prismaConfig, type Client } from '${fileURLToPath(new URL('../../../support/libraries/prisma-client.ts', import.meta.url))}'

  export const PrismaClient: new (options: { adapter: PrismaMariaDb }) => Pick<Client, '$transaction'> =
    getPrismaClient(prismaConfig('mysql'))`

let project: ExampleProject

beforeAll(async () => {
  project = await createExampleProject()
  await project.add({ name: 'generated/prisma/client', code: prismaClient })
  for (const example of examples) await project.add(example)
  for (const [name, transaction] of Object.entries(transactions))
    await project.add({ name, code: serviceWith(name, transaction) })
})

afterAll(async () => {
  await project[Symbol.asyncDispose]()
})

test('every block of the guide to MySQL has strict types', async () => {
  expect(programs).toHaveLength(1)
  await expect(project.check()).resolves.toBeUndefined()
}, 150_000)

/** Runs a program with the URL settings and the grants of the manual. The user is new, so the server has not cached its login. */
async function runAsDocumented(server: MysqlService, name: string): Promise<string> {
  await using database = await server.createDatabase()
  const url = new URL(database.url)
  url.username = `litebus_${randomBytes(6).toString('hex')}`
  url.password = randomBytes(12).toString('hex')
  url.search = new URL(/MYSQL_URL='(.*)'/.exec(readPage(guide))?.[1] ?? '').search
  const rights = /^GRANT (.*) ON /m.exec(readPage('docs/reference/rules/mysql.md'))?.[1] ?? ''
  await queryMysql(
    database.url,
    `CREATE USER ? IDENTIFIED BY ?; GRANT ${rights} ON ${url.pathname.slice(1)}.* TO ?`,
    [url.username, url.password, url.username],
  )
  try {
    return await project.run(name, { MYSQL_URL: url.href })
  } finally {
    await queryMysql(database.url, 'DROP USER ?', [url.username])
  }
}

await describeMysql('the guide to MySQL', (server) => {
  test.each(programs)(
    '$name does what the page says',
    async ({ name, output }) => {
      expect(await runAsDocumented(server, name)).toBe(output ?? '')
    },
    90_000,
  )

  test.each(Object.keys(transactions))(
    'the lines for %s send and handle in its transactions',
    async (library) => {
      expect(await runAsDocumented(server, library)).toBe('shipped\nshipped\n')
    },
    90_000,
  )
})
