import { deepStrictEqual, rejects } from 'node:assert/strict'
import type { LeasedEnvelope, NewMessage, SagaFilter, SagaRecord } from '@litebus/core/adapter'
import { uuidV7 } from '@litebus/core/internal'
import { aMessage, deadLettered, leaseAll, only } from '../../store/support.ts'
import type { BusStorageFixture } from '../bus-storage-fixture.ts'
import { allOf, having, hourMs, type BusCase } from '../support.ts'

const concern = 'sagas'
const needs = allOf('transaction')
const anInstance = (change: Partial<SagaRecord> = {}): SagaRecord => ({
  saga: 'checkout',
  key: 'it\'s "$1" \\ é',
  tenantId: 't😀',
  id: uuidV7(),
  status: 'running',
  correlationId: 'c',
  version: 1,
  body: Buffer.from([0, 255, 10]),
  progress: { timeouts: { unpaid: 'token' }, pendingJobs: 0, steps: [] },
  ...change,
})

function open({ storage: given }: BusStorageFixture) {
  const storage = having(given, 'transaction')
  const { sagas } = storage.inbox
  const save = (record: SagaRecord, jobs: readonly ReturnType<typeof aMessage>[] = []): Promise<void> =>
    storage.transaction(async (transaction) => {
      await sagas.lock(record, transaction)
      if (jobs.length > 0) await storage.inbox.append(jobs, { transaction })
      await sagas.save(
        record,
        jobs.map(({ id }) => id),
        transaction,
      )
    })
  return { storage, sagas, save }
}

/** Instances of sagas, and the reports of their jobs. */
export const sagaCases: readonly BusCase[] = [
  {
    concern,
    needs,
    title: 'an instance is stored byte for byte, and changes only with a commit',
    async run(fixture) {
      const { storage, sagas, save } = open(fixture)
      const record = anInstance({ status: 'waiting' })
      await save(record)
      const failing = storage.transaction(async (transaction) => {
        deepStrictEqual(await sagas.lock(record, transaction), record)
        await sagas.save({ ...record, version: 2 }, [], transaction)
        throw new Error('planned')
      })
      await rejects(failing, /planned/u)
      deepStrictEqual(await sagas.read(record), record)
      for (const other of [{ saga: 'other' }, { key: 'other' }, { tenantId: undefined }])
        deepStrictEqual(await sagas.read({ ...record, ...other }), undefined)
      await storage.transaction((transaction) => sagas.remove(record, transaction))
      deepStrictEqual(await sagas.read(record), undefined)
    },
  },
  {
    concern,
    needs,
    title: 'the lock serializes transactions, also before the instance exists',
    async run(fixture) {
      const { storage, sagas } = open(fixture)
      for (const key of ['a', 'b', 'c']) {
        const record = anInstance({ key, version: 0 })
        const increment = (): Promise<void> =>
          storage.transaction(async (transaction) => {
            const { version } = (await sagas.lock(record, transaction)) ?? record
            await sagas.save({ ...record, version: version + 1 }, [], transaction)
          })
        await Promise.all(Array.from({ length: 8 }, increment))
        deepStrictEqual((await sagas.read(record))?.version, 8)
      }
    },
  },
  {
    concern,
    needs,
    title: 'lists filter and continue, and retention deletes only the ended instances of its saga',
    async run(fixture) {
      const { sagas, save } = open(fixture)
      for (const status of ['waiting', 'running', 'completed', 'aborted'] as const)
        await save(anInstance({ key: status, status }))
      await save(anInstance({ saga: 'other', key: 'other', status: 'completed', tenantId: undefined }))
      const keys = async (filter: SagaFilter): Promise<string[]> =>
        (await sagas.list(filter, { limit: 9 })).map(({ item }) => item.key).sort()
      for (const filter of [{ saga: 'other' }, { key: 'other' }, { tenant: '' }])
        deepStrictEqual(await keys(filter), ['other'])
      deepStrictEqual(await keys({ status: 'completed' }), ['completed', 'other'])
      const all = await sagas.list({}, { limit: 9 })
      deepStrictEqual(await sagas.list({}, { limit: 2, after: all[0]?.position }), all.slice(1, 3))
      deepStrictEqual(await sagas.prune('checkout', { retentionMs: hourMs, limit: 9 }), 0)
      for (const count of [1, 1, 0])
        deepStrictEqual(await sagas.prune('checkout', { retentionMs: 0, limit: 1 }), count)
      deepStrictEqual(await keys({}), ['other', 'running', 'waiting'])
    },
  },
  {
    concern,
    needs,
    title:
      'a timeout finds the older messages of its saga and tenant that have been due and lack their business key',
    async run(fixture) {
      const { storage, sagas } = open(fixture)
      const { inbox } = storage
      const cases: [Partial<NewMessage>, isFound: boolean][] = [
        [{}, true],
        [{ orderingKey: 'payment' }, true],
        [{ headers: { hasSagaKey: 'true' }, correlationId: '"hasSagaKey":true' }, true],
        [{ orderingKey: '8', hasSagaKey: true }, false],
        [{ orderingKey: '8', contractName: 'litebus.saga:checkout' }, false],
        [{ visibility: { afterMs: hourMs } }, false],
        [{ tenantId: 'other' }, false],
        [{ group: 'other' }, false],
      ]
      for (const [index, [change, isFound]] of cases.entries()) {
        const group = `saga-${String(index)}`
        const older = aMessage({ group, ...change })
        const timeout = aMessage({ group, contractName: `litebus.saga:${group}`, orderingKey: '7' })
        for (const message of [older, timeout, aMessage({ group })]) await inbox.append([message])
        const find = (): Promise<string | undefined> =>
          storage.transaction((transaction) => sagas.listUnkeyed(timeout.id, transaction)).then(([id]) => id)
        const expected = isFound ? older.id : undefined
        deepStrictEqual([change, await find()], [change, expected])
        const rows = await storage.transaction(async (transaction) =>
          sagas.readPayloads(await sagas.listUnkeyed(timeout.id, transaction), transaction),
        )
        deepStrictEqual(
          rows.map(({ id, body }) => [id, [...body]]),
          isFound ? [[older.id, [...older.body]]] : [],
        )
        const leases = (await leaseAll(inbox, { group })).map(({ lease }) => lease)
        deepStrictEqual(await find(), expected, 'while it is leased')
        await inbox.release(leases, { delayMs: hourMs })
        deepStrictEqual(await find(), expected, 'while it is postponed')
        await inbox.purge({ ids: [older.id] })
        deepStrictEqual(await find(), undefined)
      }
    },
  },
  {
    concern,
    needs,
    title: 'a message finds the older ones of its source key under another ordering key',
    async run(fixture) {
      const { storage, sagas } = open(fixture)
      const sourceKey = anInstance().key
      const common = { group: 'checkout', tenantId: 't😀', orderingKey: sourceKey, sourceKey }
      const others = [
        { sourceKey: 'other' },
        { orderingKey: 'other' },
        { tenantId: 'other' },
        { group: 'other' },
      ]
      const older = aMessage(common)
      const own = aMessage({ ...common, orderingKey: '7', hasSagaKey: true })
      await storage.inbox.append([
        ...others.map((change) => aMessage({ ...common, ...change })),
        older,
        own,
        aMessage(common),
      ])
      const find = (): Promise<string | undefined> =>
        storage.transaction(async (transaction) => sagas.findPredecessor(own, sourceKey, transaction))
      deepStrictEqual(await find(), older.id)
      await storage.inbox.purge({ ids: [older.id] })
      deepStrictEqual(await find(), undefined)
    },
  },
  {
    concern,
    needs: allOf('transaction'),
    title: 'each end of a job appends one report to the ordering key of its instance',
    async run(fixture) {
      const { storage, save } = open(fixture)
      const { inbox } = storage
      const record = anInstance()
      const result = '"a\\nb"'
      const succeed = ({ lease }: LeasedEnvelope): unknown =>
        inbox.settle([{ kind: 'succeeded', lease, completion: { result } }])
      const ends: [object, (job: LeasedEnvelope) => unknown][] = [
        [{ result }, succeed],
        [
          { result: '' },
          ({ lease }) => inbox.completeInTransaction(lease, () => Promise.resolve({ result: '' })),
        ],
        [
          { result },
          ({ lease }) =>
            storage.transaction(async (transaction) => inbox.completeIn(lease, transaction, { result })),
        ],
        [{}, ({ lease }) => inbox.jobs.cancel(lease.id)],
        [
          { result },
          async ({ lease, message }) => {
            await inbox.forward(lease, [{ ...message, body: message.body, id: uuidV7(), group: 'mail' }])
            await succeed(only(await leaseAll(inbox, { group: 'mail' })))
          },
        ],
        [
          { failure: { category: 'VALIDATION', code: 'BAD' } },
          async (job) => {
            await inbox.settle([deadLettered(job, 'BAD')])
            await inbox.requeue({ ids: [job.lease.id] })
            await succeed(only(await leaseAll(inbox)))
          },
        ],

        [{ result: '' }, ({ lease }) => inbox.settle([{ kind: 'succeeded', lease }])],
        [{ result: '' }, ({ lease }) => inbox.completeInTransaction(lease, () => Promise.resolve())],
        [{}, ({ lease }) => inbox.release([lease]).then(() => inbox.purge({ ids: [lease.id] }))],
        [
          { result: '' },
          async ({ lease, message }) => {
            await inbox.forward(lease, [{ ...message, body: message.body, id: uuidV7(), group: 'mail' }])
            await inbox.settle([
              { kind: 'succeeded', lease: only(await leaseAll(inbox, { group: 'mail' })).lease },
            ])
          },
        ],
      ]
      for (const [outcome, end] of ends) {
        const inherited = { correlationId: record.key, headers: { correlationId: '"' } }
        const job = aMessage({ ...inherited, contractName: 'charge', body: Buffer.from('7') })
        await save(record, [job])
        await end(only(await leaseAll(inbox)))
        const next = aMessage({
          group: record.saga,
          tenantId: String(record.tenantId),
          orderingKey: record.key,
        })
        await inbox.append([next])
        const { message, lease } = only(await leaseAll(inbox, { group: record.saga, maxPerKey: 1 }))
        const { contractName, orderingKey, correlationId, headers, body } = message
        deepStrictEqual(
          [contractName, orderingKey, { correlationId, headers }],
          ['litebus.saga:checkout:charge', record.key, inherited],
        )
        const lines = Buffer.from(body).toString().split('\n')
        deepStrictEqual(
          lines.map((line): unknown => JSON.parse(line)),
          [{ instanceId: record.id, messageId: job.id, ...outcome }, 7],
        )
        await inbox.settle([{ kind: 'succeeded', lease }])
        await succeed(only(await leaseAll(inbox, { group: record.saga })))
      }
    },
  },
]
