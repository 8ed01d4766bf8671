/* A long history of finished messages on MySQL, and the rows that the server reads for the questions of an operator. */
import { createOperations, type MessageSelection } from '@litebus/operations'
import { followMessage } from '@litebus/operations/internal'
import { mysqlStorage } from '@litebus/storage-mysql'
import { queryMysql } from '../services/mysql/query-mysql.ts'

/** The history has one message in this time, and ends now. */
const intervalMs = 500

const idOf = (n: number): string => `00000000-0000-7000-8000-${String(n).padStart(12, '0')}`
const idSql = (n: string): string => `CONCAT('00000000-0000-7000-8000-', LPAD(${n}, 12, '0'))`
const digits = (text: string): string => `LEFT(SHA2(${text}, 256), 32)`
const name = (text: string): string => `UNHEX(${digits(text)})`

/**
 * Replaces the messages of the inbox with `count` succeeded ones, and returns the time of the first. A tenant has 50 of them,
 * and a chain of causes 5. Every other one has the ordering key `hot`. What is rare is also old: the first 20 have their own
 * group, contract and ordering key, and the first 3 were cancelled.
 */
async function fillHistory(url: string, count: number): Promise<number> {
  const start = Date.now() - count * intervalMs
  await queryMysql(
    url,
    ['message', 'key', 'queue'].map((table) => `TRUNCATE litebus_inbox_${table}`).join(';'),
  )
  for (let from = 0; from < count; from += 100_000) {
    const rows = `(SELECT n, ${idSql('n')} AS id, ${idSql('n - n % 5')} AS root, IF(n % 5 = 0, NULL, ${idSql('n - 1')}) AS cause,
        CONCAT('tenant ', n DIV 50) AS tenant, CONCAT('once ', n) AS once, IF(n < 20, 'old', IF(n % 2 = 0, 'hot', CONCAT('key ', n DIV 20))) AS ordering,
        IF(n < 20, 'rare', CONCAT('group', n % 3)) AS grp, IF(n < 20, 'rare', CONCAT('contract', n % 4)) AS contract,
        (${String(start)} + n * ${String(intervalMs)}) * 1000 AS at
      FROM (SELECT ${String(from)} + a.n * 1000 + b.n AS n FROM litebus_inbox_mutex a JOIN litebus_inbox_mutex b WHERE a.n < 100 AND b.n < 1000) numbers
      WHERE n < ${String(count)}) history ORDER BY n`
    const id = `UNHEX(REPLACE(id, '-', ''))`
    const metadata = `JSON_OBJECT('id', id, 'contractName', contract, 'contractVersion', 1, 'group', grp, 'tenantId', tenant,
      'orderingKey', ordering, 'correlationId', root, 'causationId', COALESCE(cause, 'none'), 'idempotencyKey', once)`
    await queryMysql(
      url,
      `INSERT INTO litebus_inbox_message (id, token, created_at, metadata, body, ordering_key, correlation, causation)
        SELECT ${id}, 0, at, REPLACE(REPLACE(${metadata}, '": ', '":'), ',"causationId":"none"', ''), '{}', ${name('ordering')}, ${name('root')}, ${name('cause')} FROM ${rows};
      INSERT INTO litebus_inbox_key SELECT UNHEX(CONCAT(LEFT(${digits('once')}, 10), RIGHT(${digits('CONCAT(tenant, CHAR(0), once)')}, 22))), 0, ${id} FROM ${rows};
      INSERT INTO litebus_inbox_queue (id, grp, contract, version, tenant, size, lane, priority, state, line, place, due_at, ended_at, ending)
        SELECT ${id}, grp, contract, 1, tenant, 2, ${name('CONCAT_WS(CHAR(0), grp, tenant, ordering)')}, 1, 4, 10, at, at, at,
          IF(n < 3, '{"isCancelled":true}', NULL) FROM ${rows}`,
    )
  }
  return start
}

/** What one question has cost, and how many items its answer has. */
export interface Cost {
  readonly items: number
  readonly rowsRead: number
  readonly ms: number
}

/** Fills a migrated database, and asks each question. Nothing else may use its server, whose counters this reads. */
export async function measureHistory(url: string, count: number): Promise<Record<string, Cost>> {
  const start = await fillHistory(url, count)
  await using storage = mysqlStorage({ connection: url, isolation: 'read committed' })
  const operations = createOperations({ storage })
  // A running bus does this every minute.
  await queryMysql(url, 'DELETE FROM litebus_cell; DELETE FROM litebus_history')
  while (await storage.operations.work.record('inbox'));
  const at = (n: number): Date => new Date(start + n * intervalMs)
  const middle = count / 2
  const succeeded = (filter: MessageSelection) => async () =>
    (await operations.messages({ state: 'succeeded', limit: 50, ...filter })).items
  const found = (text: string) => async () => (await operations.find(text, { limit: 50 })).items
  const erasable = (selection: Parameters<typeof operations.previewErasure>[0]) => async () =>
    Array.from({ length: (await operations.previewErasure(selection)).erased.finishedMessages ?? 0 })
  const questions: Record<string, () => Promise<readonly unknown[]>> = {
    overview: async () => [await operations.overview()],
    groups: () => operations.groups(),
    workers: async () => [await operations.workers()],
    stalls: () => operations.stalls(),
    history: async () => [await operations.history({ windowMs: 1_800_000 })],
    activity: async () => [await operations.activity('inbox', 900_000)],
    'blocked keys': async () => (await operations.blockedKeys()).items,
    'held keys': async () => (await operations.heldKeys()).items,
    'dead letters': async () => (await operations.deadLetters.plan({})).groups,
    'list of unfinished messages': async () => (await operations.messages()).items,
    'list of retrying messages': async () => (await operations.messages({ state: 'retryScheduled' })).items,
    'counts of steps': () => operations.stepCounts(),
    'list of parked messages': async () => (await operations.messages({ state: 'parked' })).items,
    'list of unfinished messages of a hot key': async () =>
      (await operations.messages({ orderingKey: 'hot' })).items,
    'list of succeeded messages': succeeded({}),
    'list by a common group': succeeded({ group: 'group1' }),
    'list by a rare group': succeeded({ group: 'rare' }),
    'list by the unused default group': succeeded({ group: 'default' }),
    'list by a common contract': succeeded({ contract: 'contract1' }),
    'list by a rare contract': succeeded({ contract: 'rare' }),
    'list by tenant': succeeded({ tenant: 'tenant 1' }),
    'jobs of a tenant': () =>
      storage.inbox.jobs.list({
        contractName: 'contract1',
        tenantId: 'tenant 1',
        states: ['waiting', 'running', 'succeeded', 'failed', 'cancelled'],
        limit: 50,
      }),
    'list by a hot key': succeeded({ orderingKey: 'hot' }),
    'list by a rare key': succeeded({ orderingKey: 'old' }),
    'list by id': succeeded({ ids: [idOf(7)] }),
    'list by step': succeeded({ step: 'none' }),
    'list of cancelled messages': async () => (await operations.messages({ outcome: 'cancelled' })).items,
    'list of successes after a cancellation': succeeded({ outcome: 'succeededAfterCancel' }),
    'list stored in the last seconds': succeeded({ from: at(count - 10) }),
    'list stored long ago': succeeded({ before: at(30) }),
    'list stored in a past period': succeeded({ from: at(middle), before: at(middle + 10) }),
    'list handled in the last seconds': succeeded({ handledFrom: at(count - 10) }),
    'list handled long ago': succeeded({ handledBefore: at(30) }),
    'list handled in a past period': succeeded({ handledFrom: at(middle), handledBefore: at(middle + 10) }),
    message: async () => [await operations.message('inbox', idOf(7))].filter(Boolean),
    trace: async () => (await followMessage({ shop: operations }, idOf(107))).steps,
    'search by id': found(idOf(104)),
    'search by idempotency key': found('once 77'),
    'search by a rare ordering key': found('old'),
    'search by a hot ordering key': found('hot'),
    'search without a match': found('nothing'),
    'erasure of a tenant': erasable({ tenant: 'tenant 1' }),
    'erasure of a key in a tenant': erasable({ tenant: 'tenant 0', orderingKey: 'old' }),
    'erasure of a correlation': erasable({ correlationId: idOf(100) }),
    'erasure of an id': erasable({ ids: [idOf(104)] }),
  }
  const rowsRead = async (): Promise<number> =>
    (await queryMysql(url, "SHOW GLOBAL STATUS LIKE 'Handler\\_read\\_%'")).reduce(
      (sum, { Value }) => sum + Number(Value),
      0,
    )
  const costs: Record<string, Cost> = {}
  for (const [question, ask] of Object.entries(questions)) {
    const [before, startedAt] = [await rowsRead(), performance.now()]
    const { length: items } = await ask()
    costs[question] = {
      ms: Math.round(performance.now() - startedAt),
      items,
      rowsRead: (await rowsRead()) - before,
    }
  }
  return costs
}
