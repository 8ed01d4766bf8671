import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow, sendSignal, type MessageBus } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, silentLogger } from '@litebus/core'
import { createInbox } from '@litebus/inbox'
import { mysqlStorage } from '@litebus/storage-mysql'
import { mysql2Storage } from '@litebus/storage-mysql/mysql2'
import { createPool, type Pool, type PoolConnection, type RowDataPacket } from 'mysql2/promise'
import { until } from '../../../support/services/eventually.ts'
import { describeMysql } from '../../../support/services/mysql/describe-mysql.ts'
import { startTcpProxy } from '../../../support/services/tcp-proxy.ts'

const hour = 3_600_000
const note = defineContract<string>({ name: 'note', version: 1 })
const noted = defineContract<string>({ name: 'noted', version: 1 })
const paid = defineContract<string>({ name: 'paid', version: 1 })
const checkout = defineJob<string>({ name: 'checkout', version: 1 })
const task = defineContract<string>({ name: 'task', version: 1 })

/** The running handlers of tasks, by their payloads. They return when the tests are over. */
const tasks = new Map<string, (transaction: PoolConnection) => Promise<void>>()
const handlers = [
  defineHandler<string, PoolConnection>({
    contract: task,
    async handle(key, { completeIn, stopping }) {
      tasks.set(key, completeIn)
      await once(stopping, 'abort')
    },
  }),
  ...[note, noted].map((contract) => defineHandler({ contract, handle: () => undefined })),
  defineWorkflow({
    contract: checkout,
    handle: async (_, { receive }) => {
      await receive('never', note, { timeoutMs: hour })
    },
  }),
]

/** The bus, a key that nothing else uses, and the transaction unless the call is to commit by itself. */
interface Caller {
  readonly bus: MessageBus<PoolConnection>
  readonly key: string
  readonly transaction?: PoolConnection
}
type Call = (caller: Caller) => Promise<unknown>

const outcomeOf = async (receipt: Promise<{ readonly outcome: string }>) => (await receipt).outcome
const send: Call = ({ bus, key, ...rest }) => outcomeOf(bus.send(note, key, rest))
const sendOnce: Call = ({ bus, key, ...rest }) =>
  outcomeOf(bus.send(note, key, { ...rest, idempotency: { key } }))
const sendWithId: Call = ({ bus, key, ...rest }) =>
  outcomeOf(bus.send(note, key, { ...rest, messageId: key }))
const conflict: Call = ({ bus, key, ...rest }) =>
  bus
    .send(note, 'other', { ...rest, messageId: key })
    .catch((error: unknown) => (error as { code?: string }).code)
const sendInTurn: Call = ({ bus, key, ...rest }) =>
  createInbox({ store: bus.storage.inbox, contracts: [note], ordering: 'commit' })
    .accept(note, key, { ...rest, orderingKey: key })
    .then(() => 'sent')
const publish: Call = ({ bus, key, ...rest }) => bus.publish(noted, key, rest).then(() => 'published')
const sendUnique: Call = ({ bus, key, ...rest }) =>
  outcomeOf(bus.send(note, key, { ...rest, uniqueKey: key, afterMs: hour }))
const setTimer: Call = ({ bus, ...rest }) => outcomeOf(bus.schedule(note, '', { ...rest, afterMs: hour }))
const debounce: Call = ({ bus, ...rest }) =>
  outcomeOf(bus.schedule(note, '', { ...rest, afterMs: hour, maxWaitMs: 2 * hour }))
const recur: Call = ({ bus, ...rest }) =>
  outcomeOf(bus.scheduleRecurring(note, '', { ...rest, missed: 'once', everyMs: hour }))
const cancel: Call = ({ bus, ...rest }) => bus.cancel(note, rest)
const startJob: Call = ({ bus, key, ...rest }) => bus.send(checkout, '', { ...rest, messageId: key })
const startTask: Call = ({ bus, key }) => bus.send(task, key).then(() => until(() => tasks.has(key)))
const complete: Call = async ({ key, transaction }) =>
  transaction &&
  tasks
    .get(key)?.(transaction)
    .then(() => 'completed')
const signal: Call = ({ bus, key, ...rest }) => sendSignal(bus, paid, '', { ...rest, job: checkout, id: key })

/** What is called, its answer, and an earlier call with the same key: committed, in the same transaction, or in an open one. */
const cases: readonly (readonly [
  string,
  Call,
  string,
  Partial<Record<'committed' | 'own' | 'open', Call>>,
])[] = [
  ['a send', send, 'sent', {}],
  ['a publication', publish, 'published', {}],
  ['a send with an idempotency key', sendOnce, 'sent', {}],
  ['a duplicate of a committed key', sendOnce, 'alreadySent', { committed: sendOnce }],
  ['a duplicate of its own key', sendOnce, 'alreadySent', { own: sendOnce }],
  ['a duplicate of a committed id', sendWithId, 'alreadySent', { committed: sendWithId }],
  ['a duplicate of its own id', sendWithId, 'alreadySent', { own: sendWithId }],
  ['a conflict with its own id', conflict, 'IDEMPOTENCY_CONFLICT', { own: sendWithId }],
  ['a duplicate of an open transaction', conflict, 'DUPLICATE_IN_FLIGHT', { open: sendWithId }],
  ['a send in the order of commits', sendInTurn, 'sent', {}],
  ['a unique job', sendUnique, 'sent', {}],
  ['a unique job that joins its own', sendUnique, 'alreadySent', { own: sendUnique }],
  ['a unique job beside an open request', sendUnique, 'sent', { open: sendUnique }],
  ['a debounce', debounce, 'scheduled', {}],
  ['a debounce of a committed one', debounce, 'rescheduled', { committed: debounce }],
  ['a debounce of its own', debounce, 'rescheduled', { own: debounce }],
  ['a debounce of its own timer', debounce, 'rescheduled', { own: setTimer }],
  ['a debounce beside an open request', debounce, 'scheduled', { open: debounce }],
  ['a new timer', setTimer, 'scheduled', {}],
  ['a moved timer', setTimer, 'rescheduled', { committed: setTimer }],
  ['a timer that replaces its own debounce', setTimer, 'rescheduled', { own: debounce }],
  ['a timer beside an open request', setTimer, 'scheduled', { open: debounce }],
  ['a recurring timer', recur, 'scheduled', {}],
  ['a cancel of nothing', cancel, 'notFound', {}],
  ['a cancel of a timer', cancel, 'cancelled', { committed: setTimer }],
  ['a cancel of a committed debounce', cancel, 'cancelled', { committed: debounce }],
  ['a cancel of its own unique job', cancel, 'cancelled', { own: sendUnique }],
  ['a completion', complete, 'completed', { committed: startTask }],
  ['a signal', signal, 'sent', { committed: startJob }],
  ['a signal to its own job', signal, 'sent', { own: startJob }],
  ['a signal to no job', signal, 'notFound', {}],
  ['a signal to the job of an open transaction', signal, 'notFound', { open: startJob }],
]

/** These variables change with each statement, or with each insert of the application too. */
const volatile = /^(?:timestamp|pseudo_thread_id|statement_id|in_transaction|last_gtid|rand_seed\d)$/

await describeMysql('a call in a transaction of the application', (server, flavour) => {
  const scope = new AsyncDisposableStack()
  const log: string[] = []
  let bus: Caller['bus']
  let pool: Pool
  let url: string
  const rowsOf = async (on: Pool | PoolConnection, sql: string) => (await on.query<RowDataPacket[]>(sql))[0]
  beforeAll(async () => {
    url = scope.use(await server.migratedDatabase()).url
    pool = scope.adopt(createPool(url), (one) => one.end())
    await pool.query('CREATE TABLE seat (id INT PRIMARY KEY AUTO_INCREMENT)')
    const storage = mysql2Storage(mysqlStorage({ connection: url, isolation: 'read committed' }), pool)
    const logger = { ...silentLogger, warn: (text: string) => void log.push(text) }
    bus = scope.use(createBus({ storage, handlers, sends: [paid], publishes: [noted], logger }))
    await bus.start()
  })
  afterAll(() => scope.disposeAsync())

  /** A transaction that waits at most a second for a lock, and that is rolled back when it is disposed of. */
  async function begin(level = 'REPEATABLE READ', waitSeconds = 1) {
    const transaction = await pool.getConnection()
    await transaction.query('SET innodb_lock_wait_timeout = ?', [waitSeconds])
    await transaction.query(`SET TRANSACTION ISOLATION LEVEL ${level}`)
    await transaction.beginTransaction()
    const end = () =>
      transaction.rollback().finally(() => {
        transaction.release()
      })
    return { transaction, [Symbol.asyncDispose]: end }
  }
  async function sessionOf(transaction: PoolConnection) {
    const variables = await rowsOf(transaction, 'SHOW SESSION VARIABLES')
    return [
      ...(await rowsOf(transaction, 'SELECT LAST_INSERT_ID() AS id')),
      ...variables.filter(({ Variable_name: name }) => !volatile.test(String(name))),
    ]
  }
  /** Inserts into every table that calls write. Names are hashes, so several keys are needed to meet most gaps. */
  async function writeUnrelated(): Promise<number> {
    await using other = await begin()
    for (const call of [send, sendOnce, debounce, setTimer, debounce, setTimer, sendInTurn])
      await call({ bus, key: randomUUID(), transaction: other.transaction })
    const own = { bus, key: randomUUID(), transaction: other.transaction }
    await startJob(own)
    await signal(own)
    await other.transaction.query('INSERT INTO seat () VALUES ()')
    const [{ id } = { id: 0 }] = await rowsOf(other.transaction, 'SELECT LAST_INSERT_ID() AS id')
    await pool.query('INSERT INTO seat VALUES (?)', [-Number(id)])
    return -Number(id)
  }

  describe.each(['READ COMMITTED', 'REPEATABLE READ', 'SERIALIZABLE'])('at %s', (level) => {
    it.each(cases)(
      '%s starts no snapshot, blocks nobody, and keeps the session',
      async (_, call, answer, earlier) => {
        const key = randomUUID()
        await earlier.committed?.({ bus, key })
        await using rival = await begin()
        await earlier.open?.({ bus, key, transaction: rival.transaction })
        await using caller = await begin(level)
        const { transaction } = caller
        // An insert would not do: at SERIALIZABLE, it starts the snapshot on a MariaDB with snapshot isolation.
        await transaction.query('DO LAST_INSERT_ID(4711)')
        const session = await sessionOf(transaction)
        await earlier.own?.({ bus, key, transaction })

        expect(await call({ bus, key, transaction })).toBe(answer)

        const committedLater = await writeUnrelated()
        expect(await sessionOf(transaction)).toEqual(session)
        expect(
          await rowsOf(transaction, `SELECT id FROM seat WHERE id = ${String(committedLater)}`),
        ).toHaveLength(1)
      },
    )
  })

  it.each([
    ['a send', sendOnce, sendOnce, 'sent'],
    ['a debounce', debounce, debounce, 'scheduled'],
    ['a job', startJob, signal, 'notFound'],
  ])('does not find %s that a savepoint has undone', async (_, undone, call, answer) => {
    await using caller = await begin('READ COMMITTED')
    const own = { bus, key: randomUUID(), transaction: caller.transaction }
    await own.transaction.query('SAVEPOINT one')
    await undone(own)
    await own.transaction.query('ROLLBACK TO SAVEPOINT one')
    expect(await call(own)).toBe(answer)
  })

  it.each([
    ['set the same new timer', setTimer],
    ['send the first signal of a job', signal],
    ['use a new key in the order of commits', sendInTurn],
  ])('commits two of three transactions that %s if the first rolls back', async (_, call) => {
    const key = randomUUID()
    await startJob({ bus, key })
    await using first = await begin()
    await call({ bus, key, transaction: first.transaction })
    const others = [1, 2].map(async () => {
      await using other = await begin('REPEATABLE READ', 60)
      await call({ bus, key, transaction: other.transaction })
      await other.transaction.commit()
    })
    const waiting = `SELECT 1 FROM information_schema.innodb_trx JOIN information_schema.processlist ON id = trx_mysql_thread_id
      WHERE db = DATABASE() AND trx_state = 'LOCK WAIT' AND info LIKE '%ON DUPLICATE KEY%'`
    // InnoDB refreshes that table only if nobody has read it for 100 ms.
    await until(async () => (await rowsOf(pool, waiting)).length === 2, {
      expectation: 'two waits',
      intervalMs: 200,
    })
    await first.transaction.rollback()
    await expect(Promise.all(others)).resolves.toHaveLength(2)
  })

  it.each(['known', 'hidden'])(
    'works under sql_safe_updates if innodb_snapshot_isolation is %s',
    async (state) => {
      const { hostname: host, port } = new URL(url)
      // The proxy passes on the bytes that it has shown, so a change of them reaches the server.
      const hide = (bytes: Buffer): void => {
        const at = state === 'hidden' ? bytes.indexOf('innodb_snapshot_isolation') : -1
        if (at !== -1) bytes.write('absent', at)
      }
      await using proxy = await startTcpProxy({ host, port: Number(port), tap: () => hide })
      const storage = mysql2Storage(
        mysqlStorage({ connection: proxy.through(url), isolation: 'read committed' }),
        pool,
      )
      await using sender = createBus({ storage, sends: [note], sendOnly: true, logger: silentLogger })
      await sender.start()
      await using caller = await begin()
      const { transaction } = caller
      await transaction.query('SET sql_safe_updates = 1')
      const setting = setTimer({ bus: sender, key: randomUUID(), transaction })
      expect(await setting.finally(() => transaction.query('SET sql_safe_updates = 0'))).toBe('scheduled')
    },
  )

  it('warns once if a rollback to a savepoint leaves gap locks', async () => {
    const warnings = () => log.filter((text) => /gap locks.*READ COMMITTED/.test(text))
    async function undo(level: string, isSendUndone: boolean): Promise<void> {
      await using caller = await begin(level)
      const { transaction } = caller
      await send({ bus, key: '', transaction })
      await transaction.query('SAVEPOINT `one`')
      if (isSendUndone) await send({ bus, key: '', transaction })
      await transaction.query('SAVEPOINT two')
      await transaction.query('ROLLBACK TO one')
      await transaction.query('DO 0')
      // MySQL keeps a gap lock in the one remaining case.
      if (level === 'READ COMMITTED' || !isSendUndone || flavour === 'MariaDB') await writeUnrelated()
    }
    await undo('READ COMMITTED', true)
    await undo('REPEATABLE READ', false)
    expect(warnings()).toEqual([])
    await undo('REPEATABLE READ', true)
    await undo('REPEATABLE READ', true)
    expect(warnings()).toHaveLength(flavour === 'MySQL' ? 1 : 0)
  })
})
