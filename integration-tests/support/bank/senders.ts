/*
 * The requests of the service `accounts`, in REPEATABLE READ transactions of the application's own pool. Each transaction
 * also writes down what it has asked for. So the tables say what has to happen, even if a sender never learns of its commit.
 */
import { setTimeout as delay } from 'node:timers/promises'
import { createBus, sendSignal } from '@litebus/bus'
import { isLiteBusError, silentLogger as logger } from '@litebus/core'
import { mysqlStorage } from '@litebus/storage-mysql'
import { mysql2Storage } from '@litebus/storage-mysql/mysql2'
import { amqpTransport } from '@litebus/transport-amqp'
import { createPool, type PoolConnection, type RowDataPacket } from 'mysql2/promise'
import { bankContracts, bankService } from '../../fixtures/workers/bank.ts'
import { tracePaths } from '../../fixtures/workers/mysql-paths.ts'
import type { Bank } from './bank.ts'

export interface Senders extends AsyncDisposable {
  /** `failed` counts the transactions that have ended with an error, and `raced` the sends that lost their idempotency key. */
  readonly counts: Record<'committed' | 'rolledBack' | 'failed' | 'raced', number>
  /** Ends the requests. Only loans are still paid. */
  stop(): Promise<void>
}

const senderCount = 4
const accountCount = 8

export async function startSenders(bank: Bank, random: () => number): Promise<Senders> {
  await using scope = new AsyncDisposableStack()
  const { prefix, url } = bank.vhost
  const { transferred, note, recount, loan, paid } = bankContracts(prefix)
  const connection = bank.proxy.through(bank.urlOf('accounts'))
  const pool = scope.adopt(createPool(tracePaths(bank.notePath).connection(connection)), (opened) =>
    opened.end().catch(() => undefined),
  )
  const storage = mysql2Storage(mysqlStorage({ connection, isolation: 'read committed' }), pool)
  const bus = scope.use(
    createBus({
      ...bankService('accounts', storage, { prefix }),
      ...{ sendOnly: true, transport: amqpTransport({ url, logger }), logger },
    }),
  )
  await bus.start()
  const counts = { committed: 0, rolledBack: 0, failed: 0, raced: 0 }
  let lastToken = 0

  async function transact(work: (transaction: PoolConnection) => Promise<void>): Promise<void> {
    let transaction: PoolConnection | undefined
    try {
      transaction = await pool.getConnection()
      await transaction.query('SET TRANSACTION ISOLATION LEVEL REPEATABLE READ')
      await transaction.query('START TRANSACTION WITH CONSISTENT SNAPSHOT')
      await work(transaction)
      const commits = random() > 0.15
      await transaction.query(commits ? 'COMMIT' : 'ROLLBACK')
      counts[commits ? 'committed' : 'rolledBack'] += 1
    } catch {
      counts.failed += 1
      await transaction?.query('ROLLBACK').catch(() => transaction?.destroy())
    } finally {
      transaction?.release()
    }
  }

  /** All senders take turns for the shared accounts. Each also has an account of its own, and those have one ordering key. */
  async function transfer(transaction: PoolConnection, sender: number, token: number): Promise<void> {
    const isOwn = random() < 0.25
    const account = isOwn ? accountCount + sender : Math.floor(random() * accountCount)
    await transaction.query('INSERT INTO account VALUES (?, 1) ON DUPLICATE KEY UPDATE n = n + 1', [account])
    const [[row]] = await transaction.query<RowDataPacket[]>('SELECT n FROM account WHERE id = ?', [account])
    const n = Number(row?.['n'])
    await transaction.query('INSERT INTO transfer VALUES (?)', [[token, account, n]])
    const options = {
      transaction,
      orderingKey: isOwn ? 'common' : String(account),
      // A transfer that was rolled back has had this key too.
      idempotency: { key: `${String(account)}/${String(n)}` },
    }
    for (let copies = random() < 0.1 ? 2 : 1; copies > 0; copies -= 1)
      await bus.publish(transferred, { account, n, token }, options)
  }

  const promise = (transaction: PoolConnection, what: string) =>
    transaction.query('INSERT INTO promise VALUES (NULL, ?)', [what])

  async function race(transaction: PoolConnection, token: number): Promise<void> {
    const what = `raced ${String(Math.floor(token / senderCount))}`
    try {
      const { outcome } = await bus.send(note, what, { transaction, idempotency: { key: what } })
      if (outcome !== 'sent') counts.raced += 1
      await promise(transaction, what)
    } catch (error) {
      if (!isLiteBusError(error, 'DUPLICATE_IN_FLIGHT')) throw error
      counts.raced += 1
    }
  }

  async function request(transaction: PoolConnection, sender: number): Promise<void> {
    const token = (lastToken += 1)
    await transfer(transaction, sender, token)
    if (random() < 0.5) await race(transaction, token)
    const choice = random()
    if (choice < 0.1) {
      const what = `timer ${String(token)}`
      await bus.schedule(note, what, { transaction, key: what, afterMs: 500 })
      await promise(transaction, what)
    } else if (choice < 0.2) {
      await bus.send(recount, null, { transaction, uniqueKey: 'wishes' })
      await transaction.query('INSERT INTO wish VALUES ()')
    } else if (choice < 0.25) {
      await bus.send(loan, token, { transaction, idempotency: { key: `loan ${String(token)}` } })
      await transaction.query('INSERT INTO loan VALUES (?, FALSE)', [token])
    } else if (choice < 0.6) {
      await bus.send(note, `plain ${String(token)}`, { transaction })
      await promise(transaction, `plain ${String(token)}`)
    }
  }

  async function payLoans(transaction: PoolConnection): Promise<void> {
    const [loans] = await transaction.query<RowDataPacket[]>('SELECT token FROM loan WHERE NOT is_paid')
    for (const { token } of loans) {
      await transaction.query('UPDATE loan SET is_paid = TRUE WHERE token = ?', [token])
      await sendSignal(bus, paid, null, { job: loan, idempotencyKey: `loan ${String(token)}`, transaction })
    }
  }

  function repeat(work: Parameters<typeof transact>[0], pauseMs: number): () => Promise<void> {
    const stopping = new AbortController()
    const running = (async () => {
      while (!stopping.signal.aborted) await transact(work).then(() => delay(random() * pauseMs))
    })()
    const stop = (): Promise<void> => {
      stopping.abort()
      return running
    }
    scope.defer(stop)
    return stop
  }

  repeat(payLoans, 1000)
  const stops = Array.from({ length: senderCount }, (_, sender) =>
    repeat((transaction) => request(transaction, sender), 400),
  )
  const owned = scope.move()
  return {
    counts,
    async stop() {
      await Promise.all(stops.map((stop) => stop()))
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  }
}
