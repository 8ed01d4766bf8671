import { afterAll, beforeAll, describe } from '@jest/globals'
import { postgresStorage, type PostgresStorage } from '@litebus/storage-postgres'
import { describeValues } from '../../../support/payloads/describe-values.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

await describeWithServices('values of messages', ['postgres'], ({ postgres }) => {
  let database: Awaited<ReturnType<typeof postgres.createDatabase>>
  let storage: PostgresStorage

  beforeAll(async () => {
    database = await postgres.migratedDatabase()
    storage = postgresStorage({ connection: database.url, listen: false })
  })

  afterAll(async () => {
    await storage.close()
    await database[Symbol.asyncDispose]()
  })

  describe('in PostgreSQL', () => {
    describeValues(() => storage.inbox)
  })
})
