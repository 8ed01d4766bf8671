import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { createBus, defineWorkflow, sendSignal } from '@litebus/bus'
import { defineContract, defineJob, silentLogger as logger } from '@litebus/core'
import { startPaymentProvider } from '../../../support/operations/payment-provider.ts'
import { commandsOf, runLine } from '../../../support/operations/runbook.ts'
import { eventually } from '../../../support/services/index.ts'
import { testDatabase } from '../../../support/storages/test-database.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const checkout = defineJob<string>({ name: 'checkout', version: 1 })
const paid = defineContract<unknown>({ name: 'paid', version: 1 })

const runbook = (heading: string): string[] => commandsOf('docs/operations/runbooks.md', heading)

/** The rows of a list, each with the order that its idempotency key names. */
const rowsOf = (list: string) =>
  [...list.matchAll(/^([0-9a-f-]{36}) .* checkout:(\S+) .*$/gmu)].map(([line, id = '', order = '']) => ({
    line,
    id,
    order,
  }))
const ordersIn = (list: string) =>
  rowsOf(list)
    .map(({ order }) => order)
    .sort()
const chargeIdIn = (shown: string) => /^charge .* ([0-9a-f-]{36})$/mu.exec(shown)?.[1] ?? 'missing'

/**
 * An order is named by its kind and a number. The words of its kind say what happens to it: with `late`, it has one attempt to
 * charge and otherwise two; with `lost`, the provider books it during an outage; with `stuck`, its release fails during an outage.
 */
async function openShop() {
  const scope = new AsyncDisposableStack()
  const { url, open } = scope.use(await testDatabase(databaseKind, 'litebus_shop'))
  const { path: cwd } = scope.use(await mkdtempDisposable(join(tmpdir(), 'litebus-')))
  const provider = scope.use(await startPaymentProvider())
  /** The warehouse honours idempotency keys too. */
  const stock = new Map<string, { order: string; change: number }>()
  const warehouse = { isUp: true }
  const workflow = defineWorkflow({
    contract: checkout,
    onCancel: 'throw',
    maxAttempts: 10,
    backoff: { initialDelayMs: 3_600_000 },
    async handle(order, { step, receive }) {
      const release = ({ stepId }: { stepId: string }) => {
        if (order.includes('stuck') && !warehouse.isUp) throw new Error('the warehouse is down')
        stock.set(stepId, { order, change: -1 })
      }
      await step('reserve', ({ stepId }) => void stock.set(stepId, { order, change: 1 }))
      try {
        await receive('payment', paid, { timeoutMs: 3_600_000 })
        const maxAttempts = order.includes('late') ? 1 : 2
        await step('charge', ({ stepId }) => provider.charge(order, stepId), {
          mustFinish: true,
          maxAttempts,
        })
      } catch (error) {
        await step('release', release, { mustFinish: true, maxAttempts: 1 })
        throw error
      }
    },
  })
  const bus = scope.use(
    createBus({
      service: 'shop',
      storage: open(),
      handlers: [workflow],
      logger,
    }),
  )
  await bus.start()
  const env = { LITEBUS_DATABASE_URL: url, LITEBUS_APPLICATION_USERS: 'app', USER: 'on-call' }
  const run = async (line = '', typed = '', ID = '') => {
    const { code, out, err } = await runLine(line, { env: { ...env, ID }, typed, cwd })
    return `exit ${String(code)}\n${out}\n${err}`
  }
  const prints = (line: string | undefined, text: string | RegExp) =>
    eventually(
      async () => {
        expect(await run(line)).toMatch(text)
      },
      { expectation: String(text) },
    )
  const orders = new Map<string, { id: string; tenantId: string }>()
  const ofKinds = (kinds: readonly string[]) =>
    [...orders].filter(([order]) => kinds.includes(order.split('#')[0] ?? '')).map(([, job]) => job)
  const send = async (kind: string, count = 1, tenantId = 'acme') => {
    for (let n = 0; n < count; n++) {
      const order = `${kind}#${String(n)}`
      const { id } = await bus.send(checkout, order, { tenantId, idempotency: { key: `checkout:${order}` } })
      orders.set(order, { id, tenantId })
    }
    return ofKinds([kind]).map(({ id }) => id)
  }
  /** Waits until the status of each order of these kinds matches. */
  const reach = (status: string, ...kinds: string[]) =>
    prints(
      `litebus messages --service shop ${ofKinds(kinds)
        .map(({ id }) => id)
        .join(' ')}`,
      new RegExp(`(?:checkout +${status}[^]*?){${String(ofKinds(kinds).length)}}`, 'u'),
    )
  return Object.assign(scope, {
    ...{ cwd, provider, warehouse, run, prints, send, reach },
    write: (file: string, ids: readonly string[]) =>
      writeFile(join(cwd, file), ids.map((id) => `${id}\r\n`).join('')),
    /** Returns the ids when the orders wait for their payment. */
    place: async (kind: string, count = 1, tenantId = 'acme') => {
      const ids = await send(kind, count, tenantId)
      await reach('step payment: waits for a signal', kind)
      return ids
    },
    pay: async (...kinds: string[]) => {
      for (const job of ofKinds(kinds)) await sendSignal(bus, paid, {}, { job: checkout, ...job })
    },
    withdraw: (...kinds: string[]) =>
      Promise.all(ofKinds(kinds).map(({ id }) => bus.jobOf(checkout, id).cancel())),
    hasOrders: (...expected: string[]) =>
      eventually(
        () => {
          const lines = [...orders.keys()].map((order) => {
            const reserved = [...stock.values()].reduce(
              (sum, one) => sum + (one.order === order ? one.change : 0),
              0,
            )
            return `${String(order.split('#')[0])}: reserved ${String(reserved)}, charged ${String(provider.chargesOf(order))}`
          })
          const counted = [...Map.groupBy(lines, (line) => line)].map(
            ([line, { length }]) => `${String(length)} ${line}`,
          )
          expect(counted.sort()).toEqual(expected.toSorted())
        },
        { expectation: 'the stock and the charges' },
      ),
  })
}

test("the runbook for a provider's outage charges each wanted order once, also if an answer was lost", async () => {
  await using shop = await openShop()
  const { provider, place, pay, reach, run, prints } = shop
  const [runNow, dead, deadIds, rerun, charged, remaining, ...more] = runbook('A provider is down')
  expect(more).toEqual([])
  const failing = ['late', 'late-lost', 'late-withdrawn', 'late-lost-withdrawn']
  const trying = ['trying', 'trying-lost', 'trying-cancelled']
  for (const kind of ['early', 'unpaid', ...failing, ...trying]) await place(kind, 2)
  const [cancelled = ''] = await place('lost-cancelled')
  await pay('early')
  await reach('succeeded', 'early')
  provider.isUp = false
  await pay(...failing, ...trying, 'lost-cancelled')
  await reach('step charge: dead letter', ...failing)
  await reach('step charge: waits', ...trying, 'lost-cancelled')
  expect(await shop.withdraw('late-withdrawn', 'late-lost-withdrawn')).toEqual(Array(4).fill('alreadyEnded'))
  await shop.withdraw('trying-cancelled', 'lost-cancelled')
  await eventually(
    async () => {
      await run(`litebus run-now --service shop ${cancelled} --reason 'time passes'`, '1')
      expect(await run(`litebus messages --service shop ${cancelled}`)).toContain('failed after cancel')
    },
    { expectation: 'the last attempt of the cancelled order' },
  )
  await reach('step charge: waits', ...trying)

  shop.warehouse.isUp = false
  const [stuck = ''] = await place('late-lost-stuck')
  await pay('late-lost-stuck')
  await reach('step release: dead letter', 'late-lost-stuck')

  expect(await run('litebus doctor --service shop')).toMatch(
    /"charge" keeps failing: 6 .*has answered 50[34]/su,
  )
  await shop.send('unstarted')
  provider.isUp = shop.warehouse.isUp = true
  expect(await run(runNow, '6')).toContain('exit 0\n6 messages')
  const wanted: string[] = []
  const unwanted: string[] = []
  for (const { id, order, line } of rowsOf(await run(dead)))
    if (order.includes('withdrawn') || line.includes('failed after cancel')) {
      provider.refund(line.slice(-36))
      unwanted.push(order)
    } else wanted.push(id)
  await run(deadIds)
  const withdrawn = rowsOf(await run(dead)).flatMap(({ id, order }) =>
    order.includes('withdrawn') ? id : [],
  )
  const written = (await readFile(join(shop.cwd, 'wanted.txt'), 'utf8')).trim().split('\n')
  expect(written.filter((id) => !withdrawn.includes(id)).sort()).toEqual(wanted.toSorted())
  await shop.write('wanted.txt', wanted)
  const plan = await run(rerun, '4')
  expect(plan).toMatch(/^exit 0\n4 workflows.*with the same stepId: "charge" \(4\)/su)
  expect(plan).not.toContain('get a new stepId')

  await reach('succeeded', 'late', 'late-lost', ...trying)
  await prints(charged, /(?:succeeded after cancel.*){2}/su)
  expect(ordersIn(await run(charged))).toEqual(['trying-cancelled#0', 'trying-cancelled#1'])
  expect(ordersIn(await run(remaining))).toEqual([...unwanted, 'late-lost-stuck#0'].sort())
  await run(`litebus redrive --service shop ${stuck} --reason 'release the stock'`, '1')
  await reach('step charge: dead letter', 'late-lost-stuck')
  await shop.write('wanted.txt', [stuck])
  expect(await run(rerun, '1')).toContain('exit 0\n1 workflow')
  await shop.hasOrders(
    '1 late-lost-stuck: reserved 1, charged 1',
    ...['early', 'late', 'late-lost', ...trying].map((kind) => `2 ${kind}: reserved 1, charged 1`),
    '2 late-withdrawn: reserved 0, charged 0',
    '2 late-lost-withdrawn: reserved 0, charged 0',
    '1 lost-cancelled: reserved 0, charged 0',
    '2 unpaid: reserved 1, charged 0',
    '1 unstarted: reserved 1, charged 0',
  )
})

test('the runbook for a bulk cancellation finds each order that was charged, and starts none', async () => {
  await using shop = await openShop()
  const { provider, warehouse, place, pay, reach, run, prints } = shop
  const [count, cancel, unfinished, charged, failed, show, redrive, cancelled] =
    runbook('Cancel many workflows')
  const doomed = 'late-lost-unread'
  for (const kind of ['early', 'late', 'waiting', 'stuck', 'trying', 'trying-lost', 'unread', doomed])
    await place(kind, 2)
  await place('neighbour', 2, 'zenith')
  await pay('early')
  await reach('succeeded', 'early')
  provider.isUp = false
  await pay('late', 'trying', 'trying-lost')
  await reach('step charge: dead letter', 'late')
  await reach('step charge: waits', 'trying', 'trying-lost')
  // The pause stands for a backlog, in which signals stay unread and new jobs do not start.
  await run(`litebus pause --service shop --contract checkout --publishing continue --reason backlog`)
  await pay('unread', doomed)
  await shop.send('unstarted', 2)
  warehouse.isUp = false

  expect(await run(count)).toMatch(/payment +8\ncharge +4\n\(no step\) +2/u)
  const plan = await run(cancel, '14')
  expect(plan).toMatch(/exit 0.*clean up: checkout \(12\).*finished steps: "reserve" \(12\)/su)
  expect(plan).toContain('Warning: unfinished steps that can still have an effect: "charge" (4).')
  expect(plan).toContain('Warning: unread signals that can still have an effect: "paid" (4).')
  await run('litebus resume --service shop --contract checkout')
  await reach('step charge: failed after cancel', doomed)
  await reach('step release: failed after cancel', 'stuck')
  await reach('step charge: waits', 'trying', 'trying-lost', 'unread')
  provider.isUp = warehouse.isUp = true
  await run(
    `litebus run-now --service shop --contract checkout --why step-retry --all --reason 'time passes'`,
    '6',
  )
  await prints(unfinished, 'No message')

  const pair = (...kinds: string[]) => kinds.flatMap((kind) => [`${kind}#0`, `${kind}#1`]).sort()
  expect(ordersIn(await run(charged))).toEqual(pair('trying', 'trying-lost', 'unread'))
  const booked: string[] = []
  for (const { id, order } of rowsOf(await run(failed))) {
    const steps = await run(show, '', id)
    if (provider.hasBooked(chargeIdIn(steps))) booked.push(order)
    if (/^release .* failed/mu.test(steps)) await run(redrive, '1', id)
  }
  expect(booked.sort()).toEqual(pair(doomed))
  await reach('cancelled', 'stuck')
  expect(ordersIn(await run(cancelled))).toEqual(pair('waiting', 'stuck', 'unstarted'))
  await shop.hasOrders(
    ...['early', 'trying', 'trying-lost', 'unread'].map((kind) => `2 ${kind}: reserved 1, charged 1`),
    ...['late', 'waiting', 'stuck', 'unstarted'].map((kind) => `2 ${kind}: reserved 0, charged 0`),
    `2 ${doomed}: reserved 0, charged 1`,
    '2 neighbour: reserved 1, charged 0',
  )
})

test('the runbook for 50 lost signals charges the paid orders once, and no other', async () => {
  await using shop = await openShop()
  const { place, run, prints, hasOrders } = shop
  const [list, listIds, signal] = runbook('Signals were lost')
  const ids = await place('paid', 50)
  const [unpaid = ''] = await place('unpaid', 3)
  await shop.write('paid.txt', ids)
  await writeFile(join(shop.cwd, 'paid.json'), '{}')
  const cwd = process.cwd()
  process.chdir(shop.cwd)
  shop.defer(() => {
    process.chdir(cwd)
  })
  expect(await run(list)).toContain(unpaid)
  await run(listIds)
  const waiting = (await readFile('waiting.txt', 'utf8')).trim().split('\n')
  expect([waiting.length, waiting]).toEqual([53, expect.arrayContaining([...ids, unpaid])])
  expect(await run(signal, '50')).toContain('exit 0\n50 signals sent')
  await prints(signal, '0 signals')
  await hasOrders('50 paid: reserved 1, charged 1', '3 unpaid: reserved 1, charged 0')
})

test.each(['A cron expression is wrong', 'The disk is full'])('the commands of "%s" run', async (heading) => {
  await using shop = await openShop()
  // With 3, `doctor` reports the settings of the test server.
  for (const line of runbook(heading))
    expect(await shop.run(line.replaceAll('report', 'checkout'))).toMatch(
      line.includes('doctor') ? /^exit [03]/u : /^exit 0/u,
    )
})
