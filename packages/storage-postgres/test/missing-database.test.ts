import { expect, it } from '@jest/globals'
import { consoleLogger } from '@litebus/core/internal'
import { silentLogger, StoreUnavailableError, systemClock } from '@litebus/core'
import { absenceOf } from '@litebus/core/adapter'
import { postgresStorage, type PostgresPool, type PostgresStorage } from '../src/index.ts'
import { knexStorage } from '../src/libraries/knex.ts'

function withoutDatabase(): PostgresStorage {
  const connect = (answer: (error: Error) => void): void => {
    answer(new Error('connect ECONNREFUSED'))
  }
  return postgresStorage({
    pool: { connect } as unknown as PostgresPool,
    listen: false,
    logger: silentLogger,
  })
}

it.each([null, 'ready', [[]], { rowCount: 1 }])('migrates as a callback that is handed %j', async (value) => {
  await using storage = withoutDatabase()
  const { migrate } = storage.schema
  await expect(Promise.resolve(value).then(migrate)).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
})

it('refuses a wait option that is not a boolean', async () => {
  await using storage = withoutDatabase()
  await expect(storage.schema.migrate({ wait: 'yes' as never })).rejects.toThrow('wait')
})

it('is reported once for the stores of a library as well', async () => {
  await using storage = withoutDatabase()
  const { inbox, outbox, schema } = knexStorage(storage)
  const missing = new StoreUnavailableError('connect ECONNREFUSED')
  const news = [schema, inbox, outbox].map((part) =>
    absenceOf(part, { logger: consoleLogger, clock: systemClock }).isNews(missing),
  )
  expect(news).toEqual([true, false, false])
})
