import type { Clock } from '@litebus/core'
import type { Erasure, KeyUse, SagaKey, SagaRecord, SagaStore } from '@litebus/core/adapter'
import {
  freeId,
  lacksSagaKey,
  reportTo,
  type SagaJob,
  erasedSaga,
  erases,
  keyIdOf,
  type ErasureKind,
} from '@litebus/core/internal'
import { append } from './append.ts'
import type { AxisState } from './axis-state.ts'
import { laneIdOf } from './lane.ts'
import { inRange } from './list-range.ts'
import { tenantOf, type Row } from './row.ts'
import type { MemoryTransaction, OpenTransaction, Transactions } from './transaction.ts'
import { TransactionalMap } from './transactional-map.ts'

/** The saga instances of a storage. */
export interface MemorySagas {
  readonly store: SagaStore<MemoryTransaction>
  /** Appends the report of a row that has ended, if an instance waits for it. */
  readonly report: (row: Row, now: number) => void
  /** Whether a key has a committed instance that has started. */
  hasStarted(key: SagaKey): boolean
  keyUses(): KeyUse[]
  /** Ends a running instance for an operator, and returns it. `freeKey` also applies to an aborted one. */
  end(key: SagaKey, isPreview: boolean, freeKey?: boolean): Promise<SagaRecord | undefined>
  /** The committed instances that have a body. */
  withBody(): readonly SagaRecord[]
  /** Applies an erasure to an instance. Returns its kind and the timeouts to delete, if it has changed. */
  erase(
    instance: SagaRecord,
    erasure: Erasure,
  ): Promise<{ kind: ErasureKind; timeouts: readonly string[] } | undefined>
}

const nameOf = ({ saga, key, tenantId = '' }: SagaKey): string =>
  JSON.stringify(['saga', saga, key, tenantId])

const keysOf = ({ body, progress }: SagaRecord): (string | undefined)[] =>
  body ? [...new Set([keyIdOf(body), ...(progress.keptKeys ?? [])])] : []

/** Whether a row lacks its business key, and was due when `own` was stored or has been tried. */
const isUnkeyed = ({ message, dueAt, attempts, wasReleased = false }: Row, own: Row): boolean =>
  lacksSagaKey(message) && (dueAt <= own.createdAt || attempts > 0 || wasReleased)

/** Builds the saga instances of an inbox. */
export function createMemorySagas(
  state: AxisState,
  outbox: AxisState,
  transactions: Transactions,
  clock: Clock,
): MemorySagas {
  const instances = new TransactionalMap<{
    readonly record: SagaRecord
    readonly endedAt: number | undefined
  }>()
  const jobs = new TransactionalMap<SagaJob>()
  const locked = async <T>(
    key: SagaKey,
    handle: MemoryTransaction,
    work: (name: string, transaction: OpenTransaction) => T,
  ): Promise<T> => {
    const transaction = transactions.use(handle)
    return transaction.write(async () => {
      await transactions.takeTurn(nameOf(key), transaction)
      return work(nameOf(key), transactions.use(handle))
    })
  }
  const jobIdsOf = (instanceId: string): string[] =>
    [...jobs.committed].flatMap(([id, job]) => (job.instanceId === instanceId ? id : []))
  const isStuck = ({
    id,
    saga: group,
    tenantId = '',
    key: orderingKey,
    status,
    progress,
  }: SagaRecord): boolean => {
    const lane = state.groups.get(group)?.lanes.get(laneIdOf({ group, tenantId, orderingKey }) ?? '')
    return lane === undefined
      ? progress.pendingJobs > 0 && jobIdsOf(id).length === 0
      : [...lane.letters].some(
          ({ failures }) => status !== 'running' || failures.at(-1)?.code !== 'SAGA_ENDED',
        )
  }
  const isKept = (row: Row | undefined): boolean => {
    if (row?.movedTo === undefined || state.byId.has(row.movedTo)) return false
    const { group, orderingKey, hasSagaKey = false } = row.message
    return [...instances.committed.values()].some(
      ({ record: { status, saga, key, tenantId = '' } }) =>
        status === 'waiting' &&
        saga === group &&
        tenantId === tenantOf(row) &&
        (!hasSagaKey || key === orderingKey),
    )
  }
  const unkeyedBefore = (messageId: string): string[] => {
    const own = state.byId.get(messageId)
    if (own === undefined) return []
    const isAhead = (row: Row): boolean =>
      row.place === 'queue' &&
      row.sequence < own.sequence &&
      row.message.group === own.message.group &&
      tenantOf(row) === tenantOf(own)
    return [...state.byId].flatMap(([id, row]) => (isAhead(row) && isUnkeyed(row, own) ? id : []))
  }
  const listWhere =
    (isWanted: (record: SagaRecord) => boolean): SagaStore['list'] =>
    (filter, range) => {
      const found = [...instances.committed.values()].filter(({ record }) => {
        const fields = { ...record, tenant: record.tenantId ?? '' }
        return (
          (['saga', 'key', 'tenant', 'status'] as const).every(
            (name) => (filter[name] ?? fields[name]) === fields[name],
          ) &&
          (filter.encryptionKey === undefined || keysOf(record).includes(filter.encryptionKey)) &&
          isWanted(record)
        )
      })
      return inRange(
        found.map(({ record }) => ({ item: { ...record, body: undefined }, position: ['0', record.id] })),
        range,
      )
    }
  const store: SagaStore<MemoryTransaction> = {
    lock: (key, handle) => locked(key, handle, (name) => instances.latest(name)?.record),
    save: (record, jobIds, handle) =>
      locked(record, handle, (name, transaction) => {
        const { saga, key, tenantId, id: instanceId, status } = record
        const hasEnded = status === 'completed' || status === 'aborted'
        const endedAt = instances.latest(name)?.endedAt ?? (hasEnded ? clock.now() : undefined)
        const written = new Set(transaction.pending.map(({ row }) => row.message.id))
        const sent = jobIds.filter((id) => written.has(id))
        const progress = {
          ...record.progress,
          pendingJobs: record.progress.pendingJobs - jobIds.length + sent.length,
        }
        instances.write(name, { record: { ...record, progress }, endedAt }, transaction)
        for (const messageId of sent)
          jobs.write(messageId, { saga, key, tenantId, instanceId, messageId }, transaction)
      }),
    remove: (key, handle) =>
      locked(key, handle, (name, transaction) => {
        instances.write(name, undefined, transaction)
      }),
    listUnkeyed: (messageId) => Promise.resolve(unkeyedBefore(messageId)),
    readPayloads: (ids) => Promise.resolve(ids.flatMap((id) => state.byId.get(id)?.message ?? [])),
    findPredecessor(message, orderingKey, _transaction, exceptIds = []) {
      const own = state.byId.get(message.id)
      if (own === undefined) return Promise.resolve(undefined)
      const lane = state.groups
        .get(message.group ?? '')
        ?.lanes.get(laneIdOf({ ...message, orderingKey }) ?? '')
      const found = lane?.rows.find(
        (row) =>
          row.sequence < own.sequence &&
          !exceptIds.includes(row.message.id) &&
          (row.message.sourceKey ?? orderingKey) === message.sourceKey &&
          (orderingKey !== message.sourceKey || isUnkeyed(row, own)),
      )
      return Promise.resolve(found?.message.id)
    },
    hasSent: (messageId) => Promise.resolve(outbox.byId.has(messageId)),
    findKept: (ids) => Promise.resolve(ids.filter((id) => isKept(state.byId.get(id)))),
    read: (key) => Promise.resolve(instances.committed.get(nameOf(key))?.record),
    list: listWhere(() => true),
    listStuck: listWhere(isStuck),
    jobIdsOf: (instanceId, limit) => Promise.resolve(jobIdsOf(instanceId).slice(0, limit)),
    prune(saga, { retentionMs, limit }) {
      const pruned = new Set<string>()
      for (const [name, { record, endedAt = Infinity }] of instances.committed) {
        if (pruned.size === limit) break
        if (record.saga !== saga || endedAt > clock.now() - retentionMs || transactions.isLocked(name))
          continue
        instances.committed.delete(name)
        pruned.add(record.id)
      }
      for (const [id, { instanceId }] of jobs.committed) if (pruned.has(instanceId)) jobs.committed.delete(id)
      return Promise.resolve(pruned.size)
    },
  }
  return {
    store,
    hasStarted: (key) => (instances.committed.get(nameOf(key))?.record.status ?? 'waiting') !== 'waiting',
    keyUses: () =>
      [...instances.committed.values()]
        .flatMap(({ record }) => keysOf(record))
        .map((keyId) => ({ keyId, place: 'sagas', count: 1 })),
    async end(key, isPreview, freeKey = false) {
      const transaction = transactions.begin()
      try {
        const record = await (isPreview ? store.read(key) : store.lock(key, transaction))
        if (record?.status !== 'running' && !(freeKey && record?.status === 'aborted')) return undefined
        const progress = { ...record.progress, ...(freeKey && { isKeyFree: freeKey }) }
        if (!isPreview) await store.save({ ...record, status: 'aborted', progress }, [], transaction)
        transaction.commit()
        return record
      } finally {
        transaction.rollback()
      }
    },
    withBody: () => [...instances.committed.values()].flatMap(({ record }) => (record.body ? record : [])),
    async erase(instance, erasure) {
      const changeOf = (record: SagaRecord | undefined): ReturnType<typeof erasedSaga> => {
        const change = record?.body && erasedSaga(erasure, record, keyIdOf(record.body))
        return change && erases(erasure, change.kind) ? change : undefined
      }
      if (changeOf(instance) === undefined) return undefined
      const transaction = transactions.begin()
      try {
        const before = await store.lock(instance, transaction)
        const change = changeOf(before)
        if (change === undefined) return undefined
        await store.save(change.record, [], transaction)
        for (const id of jobIdsOf(change.record.id)) jobs.committed.delete(id)
        transaction.commit()
        return {
          kind: change.kind,
          timeouts: before?.status === 'running' ? Object.keys(before.progress.timeouts) : [],
        }
      } finally {
        transaction.rollback()
      }
    },
    report(row, now) {
      const { message, place, movedTo, isCancelled, failures } = row
      const job = jobs.committed.get(message.id)
      const last = place === 'dead' ? failures.at(-1) : undefined
      if (job === undefined) return
      jobs.committed.delete(message.id)
      if (movedTo !== undefined) {
        jobs.committed.set(movedTo, job)
        return
      }
      if (place === 'dead') state.skip(row)
      const result = place === 'done' && isCancelled !== true ? (row.result ?? '') : undefined
      const { cause, message: caused } = reportTo(job, message, {
        result,
        resultVersion: row.resultVersion,
        failure: last,
      })
      const report = { ...caused, id: freeId(state.byId, cause) }
      const transaction = transactions.begin()
      append({ state, transactions, transaction, now, maxPendingRows: Infinity }, [report])
      transaction.commit()
    },
  }
}
