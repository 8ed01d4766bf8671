/*
 * A saga instance is one row, which its lock creates. A key without an instance thus has a row without a document, which
 * `prune` deletes. A job of a saga names its instance in its side row.
 */
import type { ListRange, SagaFilter, SagaRecord, SagaStore } from '@litebus/core/adapter'
import { isUuid, lacksSagaKey } from '@litebus/core/internal'
import { laneOf } from '../append/slots.ts'
import { deleteNamed } from '../admin/forget.ts'
import { unfinishedLines } from '../database/selection-sql.ts'
import { readerOf, type Context } from '../database/context.ts'
import { endingIn, messageOf, type Metadata } from '../database/queue-row.ts'
import { readRows } from '../database/job-rows.ts'
import { State } from '../schema/tables.ts'
import { allOf, binary, isAmong, jsonLiteral, literal, micros, now } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { integer, parsed, uuid, type Run } from '../sql/rows.ts'
import type { Transactions } from '../transaction/transactions.ts'
import { isKey, lockSaga, sagaOf, saveSaga } from './saga-rows.ts'

/** How many older rows a search examines. */
const searchDepth = 1000

export function createSagaStore<TTransaction>(
  context: Context,
  outbox: Tables,
  transactions: Transactions<TTransaction>,
): SagaStore<TTransaction> {
  const { t } = context
  const read = readerOf(context, 'read sagas')
  const change = <T>(transaction: TTransaction, perform: (run: Run) => Promise<T>): Promise<T> =>
    transactions.join(
      'change a saga',
      transaction,
      context.ready().then(() => ({ isSingle: false, perform })),
    )
  /** The unfinished rows that meet a condition, have the group and tenant of a row, and are older than it. */
  async function olderThan(
    id: string,
    index: string,
    condition: string,
  ): Promise<(Metadata & { readonly isUnkeyed: boolean })[]> {
    const [own] = await read(
      `SELECT seq, grp, tenant, created_at FROM ${t.queue} JOIN ${t.message} USING (id) WHERE id = ${binary(id)}`,
    )
    if (own === undefined) return []
    const rows =
      await read(`SELECT metadata, due_at <= ${literal(integer(own.created_at))} OR generation > 0 AS was_due
      FROM ${t.queue} FORCE INDEX (${index}) STRAIGHT_JOIN ${t.message} USING (id) WHERE ${condition}
        AND grp = ${literal(own.grp)} AND tenant = ${literal(own.tenant)} AND seq < ${literal(integer(own.seq))} LIMIT ${literal(searchDepth)}`)
    return rows.map((row) => {
      const metadata = parsed(row.metadata) as Metadata
      return { ...metadata, isUnkeyed: integer(row.was_due) === 1 && lacksSagaKey(metadata) }
    })
  }
  const listUnkeyed = async (id: string): Promise<string[]> =>
    (
      await olderThan(
        id,
        'line',
        `${isAmong('line', unfinishedLines, literal)} AND LOCATE('"hasSagaKey":true', metadata) = 0`,
      )
    )
      .filter(({ isUnkeyed }) => isUnkeyed)
      .map((one) => one.id)

  async function list(
    filter: SagaFilter,
    { limit, after }: ListRange,
    ...more: (string | undefined)[]
  ): ReturnType<SagaStore['list']> {
    const { saga, key, tenant, status, encryptionKey } = filter
    const equal = Object.entries({ saga, business_key: key, tenant, status }).map(
      ([column, value]) => value !== undefined && `${column} = ${literal(value)}`,
    )
    const conditions = allOf([
      `id > ${after === undefined ? "X''" : binary(after[1])}`,
      encryptionKey !== undefined && `LOCATE(${jsonLiteral(encryptionKey)}, encryption_keys) > 0`,
      ...equal,
      ...more,
    ])
    const rows = await read(
      `SELECT doc FROM ${t.saga} i WHERE ${conditions} ORDER BY id LIMIT ${literal(limit)}`,
    )
    return rows
      .map(({ doc }) => parsed(doc) as SagaRecord)
      .map((item) => ({ item, position: ['0', item.id] }))
  }

  const inLane = (states: readonly number[]): string =>
    `SELECT 1 FROM ${t.queue} q FORCE INDEX (lane) WHERE q.lane = i.lane AND ${isAmong('turn', states, literal)}`
  /** A start that an ended instance has refused does not concern its running successor. */
  const isStuck = `(EXISTS (${inLane([State.dead])} AND (i.status <> 'running' OR failure_code <> 'SAGA_ENDED'))
    OR (LOCATE('"pendingJobs":0', doc) = 0 AND NOT EXISTS (${inLane([State.leased, State.dead, State.waiting])})
      AND NOT EXISTS (SELECT 1 FROM ${t.side} s WHERE s.saga = i.id)))`

  return {
    lock: (key, transaction) => change(transaction, (run) => lockSaga(run, t, key)),
    save: (record, jobIds, transaction) =>
      change(transaction, (run) => saveSaga(context, run, record, jobIds)),
    remove: (key, transaction) =>
      change(transaction, async (run) => {
        await run(
          `UPDATE ${t.saga} FORCE INDEX (PRIMARY) SET id = NULL, business_key = NULL, doc = NULL, body = NULL, ended_at = 0 WHERE ${isKey(key)}`,
        )
      }),
    read: async (key) => sagaOf((await read(`SELECT doc, body FROM ${t.saga} WHERE ${isKey(key)}`))[0]),
    listUnkeyed,
    readPayloads: async (ids) =>
      (
        await read(
          `SELECT created_at, metadata, body FROM ${t.message} WHERE ${isAmong('id', ids, binary)} AND body IS NOT NULL`,
        )
      ).map(messageOf),
    async findPredecessor(message, orderingKey, _transaction, exceptIds = []) {
      const isQueuedInLane = `lane = ${binary(laneOf({ ...message, orderingKey }))} AND ${isAmong('turn', [State.leased, State.waiting], literal)}`
      return (await olderThan(message.id, 'lane', isQueuedInLane)).find(
        ({ id, sourceKey = orderingKey, isUnkeyed }) =>
          !exceptIds.includes(id) &&
          sourceKey === message.sourceKey &&
          (orderingKey !== message.sourceKey || isUnkeyed),
      )?.id
    },
    hasSent: async (id) =>
      isUuid(id) && (await read(`SELECT 1 FROM ${outbox.message} WHERE id = ${binary(id)}`)).length > 0,
    async findKept(ids) {
      const moved = (await readRows(read, t, ids)).filter((row) => endingIn(row).movedTo !== undefined)
      const copies = await readRows(
        read,
        t,
        moved.flatMap((row) => endingIn(row).movedTo ?? []),
      )
      const kept: string[] = []
      for (const row of moved.filter((one) => !copies.some(({ id }) => id === endingIn(one).movedTo))) {
        const [found] = await read(`SELECT metadata FROM ${t.message} WHERE id = ${binary(row.id)}`)
        const { hasSagaKey, orderingKey: key = '' } = (parsed(found?.metadata) ?? {}) as Partial<Metadata>
        const filter = { saga: row.group, tenant: row.tenantId, status: 'waiting' } as const
        const ofKey = hasSagaKey && isKey({ saga: row.group, key, tenantId: row.tenantId })
        if ((await list(filter, { limit: 1 }, ofKey)).length > 0) kept.push(row.id)
      }
      return kept
    },
    list: (filter, range) => list(filter, range),
    listStuck: (filter, range) =>
      list(filter, range, isStuck, filter.ids && isAmong('id', filter.ids, binary)),
    jobIdsOf: async (instanceId, limit) =>
      (
        await read(
          `SELECT id FROM ${t.side} JOIN ${t.queue} USING (seq) WHERE saga = ${binary(instanceId)} ORDER BY seq LIMIT ${literal(limit)}`,
        )
      ).map(({ id }) => uuid(id)),
    async prune(saga, { retentionMs, limit }) {
      await context.ready()
      const ofSaga = `saga = ${literal(saga)} AND ended_at`
      await deleteNamed(context.maintenance, t.saga, `${ofSaga} = 0`, limit)
      return deleteNamed(
        context.maintenance,
        t.saga,
        `${ofSaga} BETWEEN 1 AND ${now} - ${literal(micros(retentionMs))}`,
        limit,
      )
    },
  }
}
