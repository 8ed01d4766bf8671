import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { registerSuite, storeConformance } from '@litebus/conformance'
import pg from 'pg'
import { migratedDatabase, postgresBinding, realTime } from '../postgres-fixture.ts'

const { url } = await migratedDatabase()
const client = new pg.Client({ connectionString: url })
let timer: NodeJS.Timeout | undefined
let closed = 0

/** Closes each listening connection as soon as it holds its owners' liveness lock. */
async function closeListeners(): Promise<void> {
  // The two views are read at different moments, so pg_locks itself must show that no transaction is open.
  const { rowCount } = await client.query(
    `select pg_terminate_backend(pid) from pg_stat_activity
    where datname = current_database() and state = 'idle'
      and pid in (select pid from pg_locks where locktype = 'advisory' and objsubid = 1 and virtualtransaction like '%/0')`,
  )
  closed += rowCount ?? 0
}

beforeAll(async () => {
  await client.connect()
  timer = setInterval(() => void closeListeners(), 300)
})

afterAll(async () => {
  clearInterval(timer)
  await client.end()
})

// Longer than the lock of an owner may be missing.
const checkerMs = process.env['LITEBUS_LONG'] === '1' ? 600_000 : 15_000
const binding = postgresBinding(
  'postgres that closes listening connections',
  () => Promise.resolve({ owner: url }),
  realTime,
)
const suite = storeConformance(binding, { checkerMs })
const cases = suite.cases.filter(({ title }) => title.startsWith('randomized checker: holds with few keys'))
registerSuite({ ...suite, cases }, { describe, it })

it('has closed at least one listening connection', () => {
  expect([cases.length, closed > 5]).toEqual([1, true])
})
