import { afterAll, expect, it } from '@jest/globals'
import pg from 'pg'
import { isLiteBusError } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import type { NewMessage } from '@litebus/core/adapter'
import { until } from '../../../../integration-tests/support/services/index.ts'
import { postgresStorage } from '../../src/index.ts'
import { databaseUrl, migratedSchema as schema } from '../postgres-fixture.ts'

const storage = postgresStorage({ connection: databaseUrl(), schema, listen: false })
const inFlight = 'DUPLICATE_IN_FLIGHT'

afterAll(async () => {
  await storage.close()
})

const message = (over: Partial<NewMessage> = {}): NewMessage => ({
  id: uuidV7(),
  contractName: 'a',
  contractVersion: 1,
  body: Buffer.from('{}'),
  ...over,
})

const keyed = (scope: string, number: number): NewMessage =>
  message({ idempotency: { key: `${scope}-${String(number)}` } })

/** More keys than are locked one by one. */
const manyKeyed = (scope: string): NewMessage[] =>
  Array.from({ length: 1200 }, (_, number) => keyed(scope, number))

interface Caller extends AsyncDisposable {
  /** Appends in the open transaction, and returns the status of the first message or the code of the failure. */
  readonly write: (...messages: readonly NewMessage[]) => Promise<string | undefined>
  readonly commit: () => Promise<unknown>
  /** Advisory locks that its session holds. */
  readonly locks: () => Promise<number | undefined>
}

/**
 * An application with an open transaction. A statement that waits for another one fails, and aborts the transaction.
 */
async function openCaller(): Promise<Caller> {
  const client = new pg.Client({ connectionString: databaseUrl(), lock_timeout: 5000 })
  await client.connect()
  await client.query('begin')
  return {
    write: (...messages) =>
      storage.inbox.append(messages, { transaction: client }).then(
        ([first]) => first?.status,
        (error: unknown) => (isLiteBusError(error) ? error.code : String(error)),
      ),
    commit: () => client.query('commit'),
    async locks() {
      const { rows } = await client.query<{ count: number }>(
        `select count(*)::int as count from pg_locks where locktype = 'advisory' and pid = pg_backend_pid()`,
      )
      return rows[0]?.count
    },
    [Symbol.asyncDispose]: () => client.end(),
  }
}

it('refuses an id that was given and is being written elsewhere at once, whatever its version', async () => {
  await using one = await openCaller()
  await using two = await openCaller()
  const given = message()
  expect(await one.write(given)).toBe('inserted')
  expect(await two.write(given)).toBe(inFlight)
  expect(await two.write(message(), given)).toBe(inFlight)
  expect(await two.write(message())).toBe('inserted')
})

it.each<[string, (scope: string) => NewMessage]>([
  ['key', (scope) => keyed(scope, 0)],
  ['id', (id) => message({ id })],
])('reports a committed %s as existing while an open transaction repeats it', async (_, repeatOf) => {
  await using one = await openCaller()
  await using two = await openCaller()
  const [committed, open] = [uuidV7(), uuidV7()]
  const statusesOf = async (...messages: NewMessage[]) =>
    (await storage.inbox.append(messages)).map(({ status }) => status)
  expect(await statusesOf(repeatOf(committed))).toEqual(['inserted'])
  expect(await one.write(repeatOf(committed), repeatOf(open))).toBe('existing')

  expect(await two.write(repeatOf(committed))).toBe('existing')
  expect(await two.write(message(), repeatOf(committed))).toBe('inserted')
  expect(await two.write(repeatOf(committed), ...manyKeyed(committed).slice(1))).toBe('existing')
  expect(await statusesOf(repeatOf(committed))).toEqual(['existing'])
  expect(await statusesOf(message(), repeatOf(committed), message())).toEqual([
    'inserted',
    'existing',
    'inserted',
  ])

  expect(await two.write({ ...repeatOf(committed), contractName: 'b' })).toBe('IDEMPOTENCY_CONFLICT')
  const unwritten = message()
  await expect(statusesOf(unwritten, repeatOf(committed), repeatOf(open))).rejects.toMatchObject({
    code: inFlight,
    slots: [{ index: 2 }],
  })
  expect(await storage.inbox.get(unwritten.id)).toBeUndefined()
})

it('refuses a key that a large batch is writing, and writes what the batch does not hold', async () => {
  await using large = await openCaller()
  await using small = await openCaller()
  expect(await large.write(...manyKeyed('a'))).toBe('inserted')
  expect(await small.write(keyed('a', 7))).toBe(inFlight)
  expect(await small.write(keyed('a', 8), keyed('other', 1))).toBe(inFlight)
  expect(await small.write(keyed('other', 1))).toBe('inserted')
  expect(await small.write(keyed('other', 2), keyed('other', 3))).toBe('inserted')
  await large.commit()
  expect(await small.write(keyed('a', 7))).toBe('existing')
})

it('refuses a large batch at once while one of its keys is being written, by a single write or another batch', async () => {
  await using small = await openCaller()
  await using large = await openCaller()
  await using other = await openCaller()
  expect(await small.write(keyed('b', 1100))).toBe('inserted')
  expect(await large.write(...manyKeyed('b'))).toBe(inFlight)
  expect(await large.write(...manyKeyed('c'))).toBe('inserted')
  expect(await other.write(...manyKeyed('c'))).toBe(inFlight)
  expect(await other.write(...manyKeyed('d'))).toBe('inserted')
})

it("aborts neither transaction if single writes and large batches contend for each other's keys", async () => {
  await using small = await openCaller()
  await using large = await openCaller()
  expect(await small.write(keyed('e', 1100))).toBe('inserted')
  expect(await large.write(...manyKeyed('f'))).toBe('inserted')
  const answers = await Promise.all([large.write(...manyKeyed('e')), small.write(keyed('f', 1))])
  expect(answers).toEqual([inFlight, inFlight])
  expect(await small.write(keyed('g', 1))).toBe('inserted')
  expect(await large.write(keyed('g', 2))).toBe('inserted')
  await Promise.all([small.commit(), large.commit()])
  expect(await Promise.all([small.locks(), large.locks()])).toEqual([0, 0])
})

it("keeps the locks of many open transactions within the server's lock table, and still detects duplicates", async () => {
  await using scope = new AsyncDisposableStack()
  const { rows } = await storage.transaction((transaction) =>
    transaction.query(
      `select current_setting('max_locks_per_transaction')::int * current_setting('max_connections')::int as slots`,
    ),
  )
  const half = Number(rows[0]?.['slots']) / 2
  let locks = 0
  let last = ''
  for (let written = 0; written < half + 800; written += 400) {
    const caller = scope.use(await openCaller())
    last = `open-${String(written)}`
    const keys = manyKeyed(last).map((one) => ({ ...one, idIsNew: true }))
    for (const page of [0, 400]) expect(await caller.write(...keys.slice(page, page + 400))).toBe('inserted')
    locks += (await caller.locks()) ?? 0
  }
  expect(locks).toBeLessThan(1.02 * half)
  expect(await scope.use(await openCaller()).write(keyed(last, 7))).toBe(inFlight)
})

it('does not take a table lock for a duplicate of a large batch', async () => {
  let writing: Promise<unknown> | undefined
  await storage.transaction(async (transaction) => {
    await transaction.query(`lock ${schema}.inbox_message in share mode`)
    writing = storage.inbox.append(manyKeyed('locked')).catch(String)
    const waits = `select from pg_locks where pg_backend_pid() = any (pg_blocking_pids(pid)) and waitstart < clock_timestamp() - interval '0.5 s'`
    await until(async () => (await transaction.query(waits)).rows.length > 0)
  })
  expect(await writing).toHaveLength(1200)
})
