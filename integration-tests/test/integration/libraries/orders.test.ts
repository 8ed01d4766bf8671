import { afterAll, describe } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { testOrders } from '../../../support/libraries/order-suite.ts'
import { pgClients } from '../../../support/libraries/pg-clients.ts'
import { testedLibraries } from '../../../support/libraries/tested-libraries.ts'
import { postgres } from '../../../support/services/index.ts'

const database = await (await postgres()).migratedDatabase()
const { url } = database
const pool = new pg.Pool({ connectionString: url })
await pool.query('create table orders (id text primary key)').finally(() => pool.end())
afterAll(() => database[Symbol.asyncDispose]())

describe.each([...testedLibraries, ...pgClients.slice(0, 1)])('orders with $name', ({ name, open }) => {
  testOrders({
    hasSavepoints: !/Kysely|client of pg/u.test(name),
    waits: true,
    async open(scope) {
      const isTracked = /^postgres\.js|client of pg/u.test(name)
      const library = scope.adopt(await open(url, { max: 1, isTracked }), ({ close }) => close())
      return [library, library.storage(postgresStorage({ connection: url, logger: silentLogger }))]
    },
  })
})
