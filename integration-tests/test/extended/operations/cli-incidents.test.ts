import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from '@jest/globals'
import type { BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, reject, retry } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import type { Ran } from '../../../../packages/cli/test/run-litebus.ts'
import { openBilling } from '../../../support/operations/installation.ts'
import { until } from '../../../support/services/eventually.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const placed = defineContract<{ city: string }>({ name: 'order.placed', version: 1, stream: 'orders' })
const ship = defineContract<{ city: string }>({ name: 'ship', version: 1 })
const remind = defineContract<string>({ name: 'remind', version: 1 })
const order = { orderingKey: 'order-123' }
const yes = (count = 1) => ['--reason', 'incident', '--confirm', String(count)]

let billing: Awaited<ReturnType<typeof openBilling>>
let handled: string[]
const cli = (...args: readonly string[]) => billing.cli(...args)
const json = async (...args: readonly string[]): Promise<unknown> =>
  JSON.parse((await cli(...args, '--json')).out)
const shipping = defineHandler({
  contract: ship,
  handle: ({ city }) => (city === '' ? reject({ code: 'NO_ADDRESS' }) : void handled.push(city)),
})
const reminding = defineHandler({ contract: remind, handle: (text) => void handled.push(text) })

beforeEach(async () => {
  billing = await openBilling(databaseKind)
  handled = []
})
afterEach(() => billing[Symbol.asyncDispose]())

async function start(options: Partial<BusOptions<unknown>> = {}) {
  const { url } = await billing.createLogin('write')
  return billing.start({ handlers: [shipping, reminding], migrate: false, ...options }, url)
}

/** Runs the command that an earlier one has suggested, as an operator does who has accepted its plan. */
async function follow({ out, err }: Ran, name: string, ...more: readonly string[]): Promise<Ran> {
  const line = new RegExp(`litebus (${name} .*[^.\\n])$`, 'mu').exec(`${out}\n${err}`)?.[1] ?? ''
  const ran = await cli(...line.replace(/(?<=--reason .*) --dry-run$/u, '').split(' '), ...more)
  expect(ran).toEqual({ ...ran, code: 0 })
  return ran
}

async function file(name: string, text: string): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'litebus-'))
  billing.scope.defer(() => rm(directory, { recursive: true }))
  await writeFile(join(directory, name), text)
  return join(directory, name)
}

async function blockOrder() {
  const bus = await start()
  const { id } = await bus.send(ship, { city: '' }, order)
  await bus.send(ship, { city: 'Bergen' }, order)
  await bus.drain()
  return { bus, id }
}

async function startOrders() {
  const broker = memoryBroker()
  const forward = defineHandler({
    contract: placed,
    group: 'sales',
    handle: async (message, { send }) => {
      await send(ship, message)
    },
  })
  return {
    broker,
    orders: await billing.start({
      service: 'orders',
      transport: memoryTransport({ broker }),
      handlers: [],
      publishes: [placed],
    }),
    subscribe: () => start({ transport: memoryTransport({ broker }), handlers: [forward, shipping] }),
  }
}

it('traces an order through services, even if one is unavailable', async () => {
  const { orders, subscribe } = await startOrders()
  await subscribe()
  await orders.publish(placed, { city: '' }, order)
  await until(async () => (await billing.storage.inbox.statusCounts()).parked === 1)
  const { out, err } = await cli('trace', 'order-123')
  expect(err).toMatch(/litebus dead-letters redrive .* --service billing/)
  expect(out).toMatch(
    /orders outbox.*\n.*\+\d+ m?s {2}└─ billing inbox\/sales.*\n.*\+\d+ m?s {5}└─ billing inbox +ship +dead letter +NO_ADDRESS/,
  )
  const database = Object.assign(new URL(billing.url), { pathname: '/missing' }).href
  const config = await file('mail.json', JSON.stringify({ database, service: 'mail' }))
  expect(await cli('trace', 'order-123', '--with-config', config)).toMatchObject({
    code: 3,
    out: expect.stringContaining('NO_ADDRESS'),
    err: expect.stringContaining('unavailable: mail'),
  })
})

it('replays an event that had no subscriber', async () => {
  const { orders, subscribe } = await startOrders()
  await orders.publish(placed, { city: 'Oslo' }, order)
  await orders.drain()
  const traced = await cli('trace', 'order-123')
  await subscribe()
  await follow(traced, 'replay')
  await until(() => handled.length > 0)
  expect(handled).toEqual(['Oslo'])
})

it('suggests no replay of a command whose receiver was not searched', async () => {
  const greet = defineContract<string>({ name: 'greet', version: 1, receiver: 'mail' })
  const bus = await start({ transport: memoryTransport({ broker: memoryBroker() }), sends: [greet] })
  const { id } = await bus.send(greet, '')
  await bus.drain()
  const { err } = await cli('trace', id)
  expect(err).toContain('Its receiver mail was not searched')
  expect(err).not.toContain('litebus replay')
})

it('names the sender in the remedy for a lost subscription', async () => {
  const { broker, orders, subscribe } = await startOrders()
  await (await subscribe()).stop()
  await orders.publish(placed, { city: 'Oslo' }, order)
  await orders.drain()
  broker.deleteQueue('billing.from.orders')
  await subscribe()
  await until(async () => (await cli('doctor')).out.includes('was missing'))
  const report = await cli('doctor')
  expect(report.out.match(/litebus replay.*/gu)).toEqual([
    'litebus replay --to billing --dry-run --service orders',
  ])
  expect((await follow(report, 'replay')).out).toContain('1 messages to replay')
  await follow(report, 'acknowledge')
  expect((await cli('doctor')).out).not.toContain('was missing')
})

it('skips a poison message only with a reason and the right count', async () => {
  const { bus, id } = await blockOrder()
  for (const args of [[id, '--confirm', '1'], [id, '--reason', 'x'], [id, ...yes(2)], yes()])
    expect((await cli('skip', ...args)).code).toBe(2)
  expect(await json('skip', id, ...yes(), '--dry-run')).toMatchObject({ count: 1 })
  expect((await cli('doctor')).out).toContain(`litebus skip ${id}`)
  await follow(await cli('held-keys'), 'skip', '--confirm', '1')
  await bus.drain()
  expect(handled).toEqual(['Bergen'])
  expect((await cli('show', id)).out).toMatch(/dead letter\n.*skip by on-call/)
  expect(await cli('skip', id, ...yes())).toMatchObject({ code: 3, err: expect.stringContaining(id) })
  expect(await json('audit')).toMatchObject({ items: [{ action: 'skip', messageIds: [id], count: 1 }] })
})

it('corrects a payload in its place in the key', async () => {
  const { bus, id } = await blockOrder()
  await follow(await cli('held-keys'), 'payload')
  const contracts = await file(
    'contracts.mjs',
    `const validate = (value) => (value.city ? { value } : { issues: [{ message: 'no city' }] })
    export const ship = { name: 'ship', version: 1, schema: { '~standard': { version: 1, vendor: 'test', validate } } }`,
  )
  const correct = async (text: string) =>
    cli(
      'correct',
      id,
      '--file',
      await file('order.json', text),
      '--contracts',
      contracts,
      '--redrive',
      ...yes(),
    )
  expect([(await correct('{')).code, (await correct('{}')).code]).toEqual([2, 2])
  expect((await correct('{"city":"Oslo"}')).code).toBe(0)
  await bus.drain()
  expect(handled).toEqual(['Oslo', 'Bergen'])
  expect((await cli('payload', id, '--original')).out).toBe('{"city":""}')
  expect((await cli('show', id)).out).toMatch(/NO_ADDRESS.*\n.*correct by on-call/)
})

it('retries now', async () => {
  const handle = (text: string) =>
    handled.push(text) === 1 ? retry({ code: 'MAIL_DOWN', afterMs: 3_600_000 }) : undefined
  const bus = await start({ handlers: [defineHandler({ contract: remind, handle })] })
  await bus.send(remind, '')
  await bus.drain()
  await follow(await cli('messages', '--state', 'retrying'), 'run-now', '--confirm', '1')
  await bus.drain()
  expect(handled).toHaveLength(2)
})

it('locates and cancels a hung handler', async () => {
  const gate = Promise.withResolvers<undefined>()
  const handle = (text: string) => (handled.push(text) === 1 ? gate.promise : undefined)
  const bus = await start({ handlers: [defineHandler({ contract: remind, handle })] })
  billing.scope.defer(() => {
    gate.resolve(undefined)
  })
  await bus.send(remind, 'hangs', order)
  await until(() => handled.length === 1)
  await follow(await cli('messages', '--state', 'running'), 'cancel', '--confirm', '1')
  expect((await cli('messages', '--state', 'cancelled')).out).toContain('cancelled')
})

it('moves and cancels timers, and refuses an ambiguous key', async () => {
  const bus = await start()
  const timer = { key: 'order-123', at: new Date('2090-01-01') }
  await bus.schedule(remind, 'moved', timer)
  await bus.schedule(remind, 'cancelled', { ...timer, tenantId: 'acme' })
  expect((await cli('cancel-timer', timer.key, ...yes())).err).toContain('found several')
  await cli('cancel-timer', timer.key, '--tenant', 'acme', ...yes())
  expect((await cli('timers', timer.key)).out).not.toContain('acme')
  await cli('move-timer', timer.key, '--to', '2h', ...yes())
  await bus.drain()
  expect(handled).toEqual([])
  await cli('move-timer', timer.key, '--to', 'now', ...yes())
  await until(() => handled.includes('moved'))
})

it('runs a schedule, and shows why it fails', async () => {
  let isBroken = false
  const message = (): string => {
    if (isBroken) throw new Error('no template')
    return 'tick'
  }
  const bus = await start({ schedules: [{ contract: remind, cron: '0 3 1 1 *', missed: 'once', message }] })
  await bus.drain()
  isBroken = true
  expect((await cli('run-schedule', 'remind', '--again', ...yes())).out).toBe('1 extra run requested.')
  await until(async () => /failing.*no template/.test((await cli('schedules')).out))
  isBroken = false
  await until(() => handled.includes('tick'))
})

it('names and cancels a flood, which no redrive of everything revives', async () => {
  const bus = await start({ worker: { rateLimit: { max: 1, perMs: 3_600_000 } } })
  await bus.send(remind, 'first')
  await until(() => handled.length === 1)
  for (let index = 0; index < 32; index += 1)
    await bus.send(remind, '', { tenantId: index < 30 ? 'acme' : 'zenith' })
  expect((await follow(await cli('groups'), 'messages', '--limit', '2')).err).toContain('--after')
  expect((await cli('messages', '--count-by', 'tenant')).out).toMatch(/acme +30\nzenith +2/)
  expect(await cli('cancel', '--tenant', 'acme', '--all', '--up-to', '10', ...yes(10))).toMatchObject({
    code: 3,
    out: '10 messages cancelled.',
  })
  await cli('cancel', '--tenant', 'acme', '--all', ...yes(20))
  expect(await cli('dead-letters', 'redrive', '--all', '--limit', '5')).toMatchObject({
    code: 0,
    err: expect.stringContaining('30 cancelled'),
  })
  expect(await json('dead-letters', 'purge', '--all', '--tenant', 'acme', ...yes(30))).toEqual({ purged: 30 })
  expect(await json('purge', '--all', '--tenant', 'zenith', ...yes(2))).toMatchObject({ count: 2 })
})

it.each([['purge'], ['dead-letters', 'purge', '--message']])(
  'tells what happened before a purge (%s)',
  async (...command) => {
    const { bus, id } = await blockOrder()
    await cli(...command, id, ...yes())
    await bus.drain()
    const { query, table } = billing
    const earlier = "date_trunc('minute', now()) - interval '3 minutes'"
    const micros = '(UNIX_TIMESTAMP() DIV 60 - 3) * 60000000'
    // A drain has already recorded that time, so its mark is deleted too.
    await query({
      postgres: `update ${table('inbox_done')} set ended_at = ${earlier}; update ${table('inbox_failure')} set ended_at = ${earlier};
        delete from ${table('history_mark')}`,
      mysql: `SET @at = ${micros}; UPDATE ${table('inbox_queue')} SET ended_at = @at, place = @at;
        UPDATE ${table('inbox_failure')} SET at = @at; DELETE FROM ${table('cell')}`,
    })
    await bus.storage.operations.work.record('inbox')
    expect((await cli('history', '--last', '12h')).out).toMatch(/Z +1 +1 /)
    expect((await cli('failures')).out).toMatch(new RegExp(`${id} .*NO_ADDRESS`))
    expect((await cli('audit', '--ids')).out).toContain(`\n  ${id}`)
    expect((await cli('show', id)).err).toContain('on-call purged it')
  },
)

it('frees the keys of a handler that was rolled back', async () => {
  const withdrawn = await start({ sendOnly: true })
  await withdrawn.send(remind, '', order)
  await withdrawn.send(ship, { city: 'Oslo' }, order)
  await withdrawn.stop()
  const bus = await start({ handlers: [shipping] })
  await bus.drain()
  await until(async () => (await cli('doctor')).out.includes('litebus unsubscribe'))
  await follow(await cli('doctor'), 'unsubscribe', '--confirm', '1')
  await bus.drain()
  expect(handled).toEqual(['Oslo'])
})

it('finds dead letters by code, sender and pasted key, but does not widen a script', async () => {
  const bus = await start({
    handlers: [
      defineHandler({ contract: remind, group: 'mail', handle: () => reject({ code: 'NO_ADDRESS' }) }),
    ],
  })
  await bus.send(remind, '', { ...order, sourceId: 'sent-1' })
  await bus.drain()
  for (const filter of [
    ['--message', 'sent-1'],
    ['--key', 'order-123 '],
  ]) {
    expect(await cli('dead-letters', 'purge', ...filter, ...yes())).toMatchObject({
      code: filter[0] === '--message' ? 3 : 0,
      err: expect.stringContaining('instead, pass --'),
    })
    expect(await json('dead-letters', 'list', ...filter)).toHaveLength(1)
  }
  const byCode = await cli('dead-letters', 'purge', '--error', 'NO_ADDRESS', '--all', ...yes())
  expect(byCode).toMatchObject({ code: 0, out: expect.stringContaining('1 dead letter deleted') })
  expect(await cli('status', '--service', 'a', '--service', 'billing')).toMatchObject({
    code: 2,
    err: expect.stringContaining('--service'),
  })
})

it('lets a reader see everything as text, and change nothing', async () => {
  const text = 'a\u001b[2J\u009b\u202eb'
  const id = uuidV7()
  const message = {
    contractName: 'ship',
    contractVersion: 1,
    body: Buffer.from(JSON.stringify(text)),
    orderingKey: text,
    tenantId: text,
    headers: { note: text },
  }
  await billing.storage.inbox.append([
    { id, ...message },
    { id: uuidV7(), ...message },
  ])
  await billing.storage.instances.announce(
    { id, host: text, sources: [], handles: [], sends: [], downParts: [{ name: 'transport', error: text }] },
    60_000,
  )
  const reader = billing.cliAs((await billing.createLogin('read')).url)
  for (const command of [
    'messages',
    'messages --count-by tenant',
    'held-keys',
    'groups',
    'workers',
    'history',
    'failures',
    `trace ${id}`,
    `show ${id} --headers`,
    `payload ${id}`,
    `cancel ${id} --dry-run`,
  ]) {
    const { code, out, err } = await reader(...command.split(' '))
    expect([command, code, out + err]).toEqual([
      command,
      0,
      expect.not.stringMatching(/(?!\n)[\p{Cc}\p{Bidi_Control}]/u),
    ])
  }
  expect(JSON.parse((await reader('payload', id)).out)).toBe(text)
  expect((await reader('workers')).out).toContain('transport down')
  expect((await reader('doctor')).out).toContain('litebus cancel --group default')
  expect((await reader('cancel', id, ...yes())).code).toBe(1)
})
