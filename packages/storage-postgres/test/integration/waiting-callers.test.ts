import { AsyncLocalStorage } from 'node:async_hooks'
import { expect, it } from '@jest/globals'
import pg from 'pg'
import { postgresStorage } from '../../src/index.ts'
import { databaseUrl, freshSchema } from '../postgres-fixture.ts'

it('runs the next waiter for its connection outside its trace', async () => {
  const pool = new pg.Pool({ connectionString: databaseUrl(), max: 1 })
  await using storage = postgresStorage({ pool, schema: freshSchema(), listen: false })
  const traces = new AsyncLocalStorage<string>()
  const looking = traces.run('look of a processor', () => storage.schema.version())
  const found = await new Promise((resolve, reject) => {
    pool.connect((error, client, release) => {
      release()
      if (client === undefined) reject(error ?? new Error('expected a client'))
      else resolve(traces.getStore())
    })
  })
  await looking.catch(() => undefined)
  await pool.end()
  expect(found).toBeUndefined()
})
