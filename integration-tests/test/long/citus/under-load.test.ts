import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import {
  defineContract,
  defineTransactionalHandler,
  silentLogger as logger,
  type MessageContract,
} from '@litebus/core'
import { citusStorage } from '@litebus/storage-citus'
import type { PostgresTransaction } from '@litebus/storage-postgres'
import { amqpTransport } from '@litebus/transport-amqp'
import { ClusterAdmin } from '../../../support/citus/cluster-admin.ts'
import { journalSaga, opened, work } from '../../../support/sagas/journal-saga.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually, until } from '../../../support/services/eventually.ts'

const charge = defineContract<number>({ name: 'charge', version: 1, receiver: 'billing' })
const pack = defineContract<number>({ name: 'pack', version: 1 })
const remind = defineContract<number>({ name: 'remind', version: 1 })
const tenants = ['a', 'b', 'c', 'd', 'e', 'f']
const hasSaga = (n: number): boolean => n % 5 === 0
const stepsOf = (n: number): string[] => [
  'order',
  'charge',
  'pack',
  ...(hasSaga(n) ? ['remind', 'start', 'job', 'report', 'due'] : []),
]

interface Entry {
  readonly n: number
  readonly step: string
  readonly key: string | null
}

await describeWithServices(
  'two services on Citus',
  ['startCitus', 'rabbitmq'],
  ({ startCitus, rabbitmq }) => {
    it('ten moves, an added node and twenty crashes lose, repeat and reorder nothing', async () => {
      await using scope = new AsyncDisposableStack()
      const admin = scope.use(new ClusterAdmin(await startCitus()))
      const { spare } = admin.cluster
      if (spare === undefined) throw new Error('expected CITUS_SPARE_NODE')
      scope.defer(async () => {
        await admin.dropSchemas()
        await admin.query(
          'select citus_remove_node(nodename, nodeport) from pg_dist_node where (nodename, nodeport) = ($1, $2)',
          [spare.host, spare.port],
        )
      })
      const { url } = scope.use(await rabbitmq.createVhost())
      const options = { shop: admin.options(2), billing: admin.options(2) }
      const schemas = Object.values(options).flatMap(({ schema }) => [`${schema}_p0`, `${schema}_p1`])

      // Half of these rows are on another node than their message, and so need two-phase commit.
      const ledger = `${options.shop.schema}.ledger`
      await admin.query(`create schema ${options.shop.schema}`)
      await admin.query(`create table ${ledger} (n int, step text, key text, turn int)`)
      await admin.query(`select create_distributed_table('${ledger}', 'n', shard_count => 4)`)
      let turn = 0
      const note = async (transaction: unknown, n: number, step: string, key?: string): Promise<void> => {
        await (transaction as PostgresTransaction).query(`insert into ${ledger} values ($1, $2, $3, $4)`, [
          n,
          step,
          key,
          turn++,
        ])
      }
      const handlerOf = (contract: MessageContract<number>) =>
        defineTransactionalHandler<number, PostgresTransaction>({
          contract,
          async handle(n, { transaction, orderingKey, attempt }) {
            await note(transaction, n, contract.name, orderingKey)
            if (n % 97 === 0 && attempt === 1) throw new Error('planned')
          },
        })
      const saga = journalSaga({
        after: (text, { transaction, key }) =>
          note(transaction, Number(key), text === 'due' ? text : text === key ? 'start' : 'report'),
      })
      const job = defineTransactionalHandler({
        contract: work,
        handle: (n, { transaction }) => note(transaction, Number(n), 'job').then(() => 1),
      })
      const common = (service: keyof typeof options) => ({
        service,
        logger,
        storage: citusStorage(options[service]),
        transport: amqpTransport({ url, logger }),
        worker: { leaseMs: 15_000, maxAttempts: 50 },
      })
      const openShop = () =>
        scope.use(
          createBus({
            ...common('shop'),
            sends: [charge],
            sagas: [saga],
            handlers: [handlerOf(pack), handlerOf(remind), job],
          }),
        )
      await scope.use(createBus({ ...common('billing'), handlers: [handlerOf(charge)] })).start()
      const shops = [openShop(), openShop()] as const
      await Promise.all(shops.map((shop) => shop.start()))

      const confirmed = new Set<number>()
      const load = { isOn: true, next: 0 }
      const senders = tenants.map(async (tenantId) => {
        while (load.isOn) {
          const n = load.next++
          const shop = shops[n % 2 === 0 ? 0 : 1]
          const order = async (transaction: PostgresTransaction): Promise<void> => {
            const within = { transaction, tenantId }
            await note(transaction, n, 'order')
            for (const contract of [charge, pack])
              await shop.send(contract, n, { ...within, orderingKey: tenantId + String(n % 3) })
            if (hasSaga(n)) {
              await shop.schedule(remind, n, { ...within, key: String(n), afterMs: 1000 })
              await shop.send(
                opened,
                { id: String(n), text: String(n), does: 'sendJob', timeoutMs: 500 },
                within,
              )
            }
            // Keeps transactions open across the end of each move.
            await sleep(200)
          }
          await shop.transaction(order, { tenantId }).then(
            () => confirmed.add(n),
            () => sleep(200),
          )
        }
      })
      const stopLoad = async (): Promise<void> => {
        load.isOn = false
        await Promise.all(senders)
      }
      scope.defer(stopLoad)
      const progress = async (): Promise<void> => {
        const goal = confirmed.size + 80
        await until(() => confirmed.size >= goal, { timeoutMs: 180_000 })
      }

      for (let round = 0; round < 10; round += 1) {
        await progress()
        if (round === 4) await admin.query('select citus_add_node($1, $2)', [spare.host, spare.port])
        await admin.recover()
        await admin.move(
          String(schemas[round % 4]),
          round % 3 === 2 ? 'block_writes' : 'auto',
          round === 4 ? spare : undefined,
        )
        const nodes = [undefined, ...(await admin.workers())]
        for (const crash of [2 * round, 2 * round + 1]) {
          await progress()
          await admin.crash(nodes[crash % nodes.length])
        }
      }
      await progress()
      await stopLoad()

      const count = async (...sources: string[]): Promise<number> => {
        let sum = 0
        for (const schema of schemas)
          for (const source of sources) sum += (await admin.query(`select 1 from ${schema}.${source}`)).length
        return sum
      }
      await eventually(
        async () => {
          await admin.recover()
          expect(await count('outbox_queue', 'timer where fired_at is null', 'inbox_queue')).toBe(0)
        },
        { expectation: 'empty queues', timeoutMs: 300_000, intervalMs: 2000 },
      )
      await eventually(
        async () => {
          const entries = await admin.query<Entry>(`select n, step, key from ${ledger} order by turn`)
          expect(faultsOf(entries, confirmed)).toEqual({ lost: [], repeated: [], reordered: [] })
        },
        { expectation: 'each step of each order, once and in order', intervalMs: 2000 },
      )
      expect(await count('inbox_dead', 'outbox_dead')).toBe(0)
    }, 1_200_000)
  },
)

/** An order whose commit was not confirmed has all of its steps, or none. */
function faultsOf(entries: readonly Entry[], confirmed: ReadonlySet<number>) {
  const seen = new Set<string>()
  const last = new Map<string, number>()
  const repeated: string[] = []
  const reordered: string[] = []
  for (const { n, step, key } of entries) {
    const name = `${step} ${String(n)}`
    if (seen.has(name)) repeated.push(name)
    seen.add(name)
    if (key === null) continue
    if ((last.get(step + key) ?? -1) > n) reordered.push(name)
    last.set(step + key, n)
  }
  const orders = new Set([...confirmed, ...entries.map(({ n }) => n)])
  const lost = [...orders]
    .flatMap((n) => stepsOf(n).map((step) => `${step} ${String(n)}`))
    .filter((name) => !seen.has(name))
  return { lost, repeated, reordered }
}
