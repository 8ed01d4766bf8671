/* A shop with one paid order in each state that a workflow can have, and the judgement of what has become of its customers. */
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from '@jest/globals'
import { createBus, defineWorkflow, sendSignal } from '@litebus/bus'
import { defineContract, defineJob, silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { eventually } from '../services/index.ts'
import { testDatabase, type DatabaseKind } from '../storages/test-database.ts'
import { startPaymentProvider } from './payment-provider.ts'
import { runLine } from './runbook.ts'

const checkout = defineJob<string>({ name: 'checkout', version: 1 })
const label = defineJob<string>({ name: 'label', version: 1 })
const packed = defineContract<null>({ name: 'packed', version: 1 })
const hour = 3_600_000
const by = { actor: 'shop', reason: 'arranged' }

/**
 * Each order is named after its state, which is also its ordering key, and has the status that a list shows for it. The provider
 * books the charge of an order with `lost` in its name, but its answer is lost.
 */
const statuses = {
  running: 'step pack: running',
  sleeping: 'step packing: sleeps',
  signal: 'step packing: waits for a signal',
  child: 'step label: waits for',
  retrying: 'step ship: waits',
  'retrying-lost': 'step charge: waits',
  held: 'held, since its workflow has changed',
  'cleaning-up': '.*step refund: waits',
  compensated: 'step ship: dead letter',
  'compensated-lost': 'step charge: dead letter',
  'timed-out': 'dead letter',
  failed: 'step ship: dead letter',
  cancelled: 'cancelled',
  'set-aside': '.*cancelled',
  finished: 'succeeded',
}
export type Order = keyof typeof statuses
export const orders = Object.keys(statuses) as Order[]

/** When this returns, the provider and the warehouse work again, but the release that has renamed `charge` is still deployed. */
export async function openPaidOrders(kind: DatabaseKind) {
  const scope = new AsyncDisposableStack()
  const database = scope.use(await testDatabase(kind, 'litebus_shop'))
  const { url, query, queryIn } = database
  const { path: cwd } = scope.use(await mkdtempDisposable(join(tmpdir(), 'litebus-')))
  const provider = scope.use(await startPaymentProvider())
  await query('create table movement (id char(36) primary key, name text, kind text)')
  const move = {
    postgres: 'insert into movement values ($1, $2, $3) on conflict do nothing',
    mysql: 'INSERT IGNORE INTO movement VALUES ($1, $2, $3)',
  }
  const world = { isBroken: true, isRenamed: false, packing: Promise.withResolvers<void>() }
  const failIf = (isAffected: boolean) => {
    if (isAffected && world.isBroken) throw new Error('the warehouse is down')
  }
  const terms = {
    onCancel: 'throw',
    onWait: 'holdKey',
    maxAttempts: 10,
    backoff: { initialDelayMs: hour },
  } as const
  const workflow = defineWorkflow({
    ...terms,
    contract: checkout,
    maxAttempts: 1,
    async handle(order, { step, transactionalStep, sleep, receive, run }) {
      const book = (name: string, mustFinish: boolean) =>
        transactionalStep(
          name,
          ({ transaction, stepId }) => queryIn(transaction, move, [stepId, order, name]),
          { mustFinish },
        )
      const maxAttempts = order.startsWith('retrying') ? 9 : 1
      let charge: string | undefined
      await book('reserve', false)
      try {
        charge = await step(
          order === 'held' && world.isRenamed ? 'bill card' : 'charge',
          ({ stepId }) => provider.charge(order, stepId).then(() => stepId),
          { mustFinish: true, maxAttempts },
        )
        if (order === 'running') await step('pack', () => world.packing.promise, { timeoutMs: hour })
        if (order === 'child') await run('label', label, order)
        if (['sleeping', 'held', 'cleaning-up', 'cancelled', 'set-aside'].includes(order))
          await sleep('packing', hour)
        if (order === 'signal' || order === 'timed-out') {
          const { state } = await receive('packing', packed, { timeoutMs: order === 'signal' ? hour : 1 })
          if (state === 'timedOut') throw new Error('nobody has packed the order')
        }
        const ship = async ({ stepId }: { stepId: string }) => {
          failIf(['retrying', 'compensated', 'failed'].includes(order))
          await query(move, [stepId, order, 'ship'])
        }
        await step('ship', ship, { maxAttempts })
      } catch (error) {
        if (order === 'failed') throw error
        const refund = () => {
          failIf(order === 'cleaning-up')
          provider.refund(String(charge))
        }
        if (charge !== undefined) await step('refund', refund, { mustFinish: true, maxAttempts: 9 })
        await book('release', true)
        throw error
      }
    },
  })
  const child = defineWorkflow({
    ...terms,
    contract: label,
    handle: (_, { sleep }) => sleep('printing', hour),
  })
  const bus = scope.use(
    createBus({ service: 'shop', storage: database.open(), handlers: [workflow, child], logger }),
  )
  scope.defer(world.packing.resolve)
  await bus.start()
  const operations = createOperations({ storage: database.openTables() })
  const ids = new Map<Order, string>()
  const idOf = (order: Order) => String(ids.get(order))

  /** Runs a line as an operator who types whatever count it asks for. With an order, it has `$ID`, `$KEY`, and its payload in `$FILE`. */
  async function run(line: string, order?: Order, typed = ''): Promise<string> {
    const env = {
      ...{
        LITEBUS_DATABASE_URL: url,
        LITEBUS_SERVICE: 'shop',
        LITEBUS_APPLICATION_USERS: 'app',
        USER: 'on-call',
      },
      ...(order && { ID: idOf(order), KEY: order, FILE: join(cwd, order) }),
    }
    const { code, out, err } = await runLine(line, { env, typed, cwd })
    const count = typed === '' ? /^Type (\d+) to /mu.exec(err)?.[1] : undefined
    return count === undefined ? `exit ${String(code)}\n${out}\n${err}` : run(line, order, count)
  }
  const reach = (expected: Partial<Record<Order, string>>, before?: () => Promise<unknown>) =>
    eventually(
      async () => {
        await before?.()
        const list = await run(`litebus messages ${[...ids.values()].join(' ')}`)
        for (const [order, status] of Object.entries(expected))
          expect(list).toMatch(new RegExp(`^${idOf(order as Order)} .* checkout +${status}`, 'mu'))
      },
      { expectation: 'the states of the orders' },
    )
  const place = async (some: Order[]) => {
    for (const order of some) {
      await writeFile(join(cwd, order), JSON.stringify(order))
      ids.set(order, (await bus.send(checkout, order, { orderingKey: order, tenantId: 'acme' })).id)
    }
  }
  /** Waits until each workflow has done what it can do. */
  const settle = () =>
    eventually(
      async () => {
        const busy = (await operations.messages()).items.filter(
          ({ message, reason }) =>
            reason?.code === 'queued' ||
            (reason?.code === 'running' &&
              !(message.step?.name === 'pack' && message.orderingKey === 'running' && isPacking)),
        )
        expect(busy).toEqual([])
      },
      { expectation: 'no workflow that is due or running' },
    )
  let isPacking = true

  provider.isUp = false
  await place(['retrying-lost', 'compensated-lost'])
  await reach({
    'retrying-lost': statuses['retrying-lost'],
    'compensated-lost': statuses['compensated-lost'],
  })
  provider.isUp = true
  await place(orders.filter((order) => !ids.has(order)))
  const { sleeping } = statuses
  await reach({ held: sleeping, 'cleaning-up': sleeping, cancelled: sleeping, 'set-aside': sleeping })
  await operations.act({ action: 'cancel', ids: [idOf('cleaning-up'), idOf('cancelled')] }, by)
  await operations.act({ action: 'cancel', ids: [idOf('set-aside')], cleanup: false }, by)
  world.isRenamed = true
  await operations.act({ action: 'runNow', ids: [idOf('held')] }, by)
  // An instance reports its holds every 15 seconds, and whenever it confirms a pause or its end.
  await reach(statuses, async () => {
    for (const name of ['pause', 'resume']) await run(`litebus ${name} --contract label --reason report`)
  })
  world.isBroken = false

  /** The charges of an order that were ever booked, whether one of them still stands, and its shipments. */
  async function booksOf(order: Order) {
    const shipments = await query("select id from movement where name = $1 and kind = 'ship'", [order])
    return {
      charges: provider.keysOf(order).length,
      hasPaid: provider.chargesOf(order) > 0,
      shipments: shipments.length,
    }
  }
  return Object.assign(scope, {
    ...{ database, operations, idOf, run, reach, settle, booksOf },
    /** Rolls the release back, and lets the work go on. Returns what has gone wrong for the customers. */
    async findHarm(): Promise<string[]> {
      await run('litebus resume --all --reason recovered')
      await settle()
      world.isRenamed = isPacking = false
      world.packing.resolve()
      await sendSignal(bus, packed, null, { job: checkout, id: idOf('signal'), tenantId: 'acme' }).catch(
        () => undefined,
      )
      await operations.act({ action: 'runNow', ids: orders.map(idOf) }, by)
      await settle()
      let lists = ''
      for (const flags of ['', ' --state dead-letter', ' --state cancelled'])
        lists += `${await run(`litebus messages${flags}`)}\n`
      const harm: string[] = []
      for (const order of orders) {
        const { charges, hasPaid, shipments } = await booksOf(order)
        if (charges > 1) harm.push(`${order} was charged ${String(charges)} times`)
        if (shipments > Number(hasPaid)) harm.push(`${order} got goods without paying for them`)
        if (hasPaid && shipments === 0 && !new RegExp(`^${idOf(order)} `, 'mu').test(lists))
          harm.push(`${order} has paid, and has no goods, no refund and no listed order`)
      }
      return harm
    },
  })
}
