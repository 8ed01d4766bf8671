import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from '@jest/globals'
import { createBus, defineWorkflow, sendSignal } from '@litebus/bus'
import { defineContract, defineJob, silentLogger as logger } from '@litebus/core'
import { eventually } from '../services/index.ts'
import { testDatabase, type DatabaseKind } from '../storages/test-database.ts'
import { startPaymentProvider } from './payment-provider.ts'
import { runLine } from './runbook.ts'

const checkout = defineJob<string>({ name: 'checkout', version: 1 })
const packed = defineContract<null>({ name: 'packed', version: 1 })
const hour = 3_600_000

/**
 * A shop with a payment provider and a table of stock movements. Its workflow reserves, charges, waits until the order is packed,
 * and ships. After a failure or cancellation it releases the stock, unless the name of the order has `plain`. With `patient`, the
 * charge has two attempts, and otherwise one.
 */
export async function openShop(kind: DatabaseKind, onChange?: Parameters<typeof startPaymentProvider>[0]) {
  const scope = new AsyncDisposableStack()
  const { url, open, query } = scope.use(await testDatabase(kind, 'litebus_shop'))
  const { path: cwd } = scope.use(await mkdtempDisposable(join(tmpdir(), 'litebus-')))
  const provider = scope.use(await startPaymentProvider(onChange))
  await query('create table movement (id char(36) primary key, name text, kind text, at serial)')
  const price = { cents: 100 }
  const workflow = defineWorkflow({
    contract: checkout,
    onCancel: 'throw',
    onWait: 'holdKey',
    backoff: { initialDelayMs: hour },
    async handle(order, { step, receive }) {
      const move = (kind: string, mustFinish = false) =>
        step(
          kind,
          async ({ stepId }) => {
            await query(
              {
                postgres: 'insert into movement values ($1, $2, $3) on conflict do nothing',
                mysql: 'INSERT IGNORE INTO movement (id, name, kind) VALUES ($1, $2, $3)',
              },
              [stepId, order, kind],
            )
          },
          { mustFinish },
        )
      await move('reserve')
      try {
        await step('charge', ({ stepId }) => provider.charge(order, stepId, price.cents), {
          mustFinish: true,
          maxAttempts: order.includes('patient') ? 2 : 1,
        })
        await receive('packing', packed, { timeoutMs: hour })
        await move('ship')
      } catch (error) {
        if (!order.includes('plain')) await move('release', true)
        throw error
      }
    },
  })
  const bus = scope.use(createBus({ service: 'shop', storage: open(), handlers: [workflow], logger }))
  await bus.start()
  const env = {
    LITEBUS_DATABASE_URL: url,
    LITEBUS_SERVICE: 'shop',
    LITEBUS_APPLICATION_USERS: 'app',
    USER: 'on-call',
  }
  const ids = new Map<string, string>()
  const idOf = (order: string) => String(ids.get(order))
  const run = async (line = '', typed = '1', ID = '') => {
    const { code, out, err } = await runLine(line, { env: { ...env, ID }, typed, cwd })
    return `exit ${String(code)}\n${out}\n${err}`
  }
  const reach = (order: string, status: string) =>
    eventually(
      async () => {
        expect(await run(`litebus messages ${idOf(order)}`)).toMatch(new RegExp(`checkout +${status}`, 'u'))
      },
      { expectation: `${order}: ${status}` },
    )
  /** The movements of an order, and its charges that were not refunded. */
  const booksOf = async (order: string) => {
    const rows = await query<{ kind: string }>('select kind from movement where name = $1 order by at', [
      order,
    ])
    return [...rows.map(({ kind }) => kind), ...provider.ledgerOf(order).map(({ cents }) => cents)].join(' ')
  }
  return Object.assign(scope, {
    ...{ url, cwd, bus, provider, price, idOf, run, reach },
    place: async (
      order: string,
      status: string,
      options: { afterMs?: number; orderingKey?: string } = {},
    ) => {
      const { id } = await bus.send(checkout, order, {
        ...options,
        idempotency: { key: `checkout:${order}` },
      })
      ids.set(order, id)
      await reach(order, status)
    },
    pack: (order: string) => sendSignal(bus, packed, null, { job: checkout, id: idOf(order) }),
    withdraw: (order: string) => bus.jobOf(checkout, idOf(order)).cancel(),
    /** Waits until no workflow is due or running, and the books are as expected. */
    hasBooks: (expected: Readonly<Record<string, string>>) =>
      eventually(
        async () => {
          expect(await run('litebus messages')).not.toMatch(/queued|running/u)
          const books = await Promise.all([...ids.keys()].map(async (order) => [order, await booksOf(order)]))
          expect(Object.fromEntries(books)).toEqual(expected)
        },
        { expectation: 'the stock movements and the ledger' },
      ),
  })
}
