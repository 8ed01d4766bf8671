import { describe, expect, it } from '@jest/globals'
import {
  defineContract,
  defineHandler,
  defineJob,
  silentLogger,
  StoreUnavailableError,
  TransportUnavailableError,
  type Transport,
} from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { memoryTransport } from '@litebus/transport-memory'
import { createBus, defineWorkflow, sendSignal } from '../src/index.ts'
import { contractNamed, fixture, headersOf } from './fixture.ts'

const names = ['reply', 'timeout']
const reply = { headers: headersOf('reply'), orderingKey: 'k' }
const timer = (afterMs: number) =>
  [contractNamed('timeout'), { n: 1 }, { key: 'k', orderingKey: 'k', afterMs }] as const

it('after a restart, an overdue timer runs after the reply on the broker, within a drain', async () => {
  await using f = fixture()
  const first = await f.start(names)
  await first.schedule(...timer(33_000))
  await f.stop(first)
  await f.deliver('{"n":1}', reply)
  const second = await f.start(names)
  const [handled] = await Promise.all([second.drain().then(() => [...f.handled]), f.clock.advance(3000)])
  expect(handled).toEqual(['reply 1', 'timeout 1'])
})

it('after a database outage, an overdue timer runs after the reply that was held', async () => {
  await using f = fixture()
  const { inbox, timers } = f.storage
  let isDown = false
  const down = () => Promise.reject(new StoreUnavailableError('down'))
  const bus = await f.start(names, {
    storage: {
      ...f.storage,
      inbox: { ...inbox, append: (...values) => (isDown ? down() : inbox.append(...values)) },
      timers: { ...timers, state: () => (isDown ? down() : timers.state()) },
    },
  })
  await bus.schedule(...timer(50_000))
  await f.clock.advance(40_000)
  isDown = true
  await f.deliver('{"n":1}', reply)
  await f.clock.advance(60_000)
  isDown = false
  await f.clock.advance(10_000)
  expect(f.handled).toEqual(['reply 1', 'timeout 1'])
})

it.each<[string, Partial<Transport>]>([
  [
    'an unreachable broker',
    { consumer: { subscribe: () => Promise.reject(new TransportUnavailableError('down')) } },
  ],
  [
    'the backlog that another instance consumes',
    { depthOf: () => Promise.resolve({ ready: 9, consumers: 2 }) },
  ],
])('a timer waits for %s, but only for a minute', async (_, fault) => {
  await using f = fixture()
  const bus = await f.start(names, { transport: { ...memoryTransport({ broker: f.broker }), ...fault } })
  await bus.schedule(...timer(2000))
  await f.clock.advance(61_000)
  expect(f.handled).toEqual([])
  await f.clock.advance(1500)
  expect(f.handled).toEqual(['timeout 1'])
})

it('a timer waits for as long as the backlog on the broker shrinks', async () => {
  await using f = fixture()
  const emptyAt = f.clock.now() + 300_000
  const depthOf = () =>
    Promise.resolve({ ready: Math.max(0, Math.ceil((emptyAt - f.clock.now()) / 20_000)), consumers: 2 })
  const bus = await f.start(names, { transport: { ...memoryTransport({ broker: f.broker }), depthOf } })
  await bus.schedule(...timer(2000))
  await f.clock.advance(299_000)
  expect(f.handled).toEqual([])
  await f.clock.advance(3000)
  expect(f.handled).toEqual(['timeout 1'])
})

describe('after a restart, with five minutes of messages before the answer to a workflow', () => {
  const jobNamed = (name: string) => defineJob<number, string>({ name, version: 1 })
  const [order, payment, later] = [jobNamed('order'), jobNamed('payment'), jobNamed('later')]
  const paid = defineContract<number>({ name: 'paid', version: 1 })

  async function restart(f: ReturnType<typeof fixture>, paymentMs: number) {
    const waiting = (contract: typeof order) =>
      defineWorkflow({
        contract,
        async handle(timeoutMs, { receive }) {
          const { state } = await receive('payment', paid, { timeoutMs })
          f.handled.push(`${contract.name} ${state}`)
          return state
        },
      })
    const open = (options: object) =>
      f.start([], {
        service: 'shop',

        handlers: [order, later].map(waiting),
        ...options,
      })
    const first = await open({})
    const job = await first.send(order, 100_000)
    await first.send(later, 320_000)
    await f.clock.advance(2000)
    await f.stop(first)
    const paying = defineHandler({
      contract: payment,
      group: 'payments',
      timeoutMs: 2 * paymentMs,
      async handle(n, context) {
        await sleep(f.clock, paymentMs, context.signal)
        if (n === 29) await sendSignal(context, paid, n, { job: order, id: job.id })
        return 'done'
      },
    })
    const service = {
      handlers: [...[order, later].map(waiting), paying],
      groups: { payments: { concurrency: 1 } },
    }
    const web = await open({ ...service, sendOnly: true })
    for (let n = 0; n < 30; n++) await web.send(payment, n)
    await f.clock.advance(168_000)
    await open(service)
  }

  it('its overdue timeout waits for the answer, and a timeout that becomes due later does not', async () => {
    await using f = fixture()
    await restart(f, 10_000)
    await f.clock.advance(290_000)
    expect(f.handled).toEqual(['later timedOut'])
    await f.clock.advance(20_000)
    expect(f.handled).toEqual(['later timedOut', 'order received'])
  })

  it('its timeout waits only for a minute if none of them ends', async () => {
    await using f = fixture()
    await restart(f, 600_000)
    await f.clock.advance(55_000)
    expect(f.handled).toEqual([])
    await f.clock.advance(10_000)
    expect(f.handled).toEqual(['order timedOut'])
  })
})

it('a timer that becomes due after a start does not wait', async () => {
  await using f = fixture()
  await (await f.start(names)).schedule(...timer(2000))
  await f.clock.advance(2100)
  expect(f.handled).toEqual(['timeout 1'])
})

it('while the broker is down, runOnce holds a timer until it is a minute late', async () => {
  await using f = fixture()
  const down = () => Promise.reject(new TransportUnavailableError('down'))
  const bus = createBus({
    storage: f.storage.another(),
    transport: { ...memoryTransport({ broker: f.broker }), consumer: { subscribe: down } },
    source: 'billing',
    ingress: { trustTenant: true },
    handlers: [
      defineHandler({ contract: contractNamed('timeout'), handle: () => void f.handled.push('timeout') }),
    ],
    clock: f.clock,
    logger: silentLogger,
  })
  await bus.schedule(...timer(0))
  for (const handled of [[], [], ['timeout']]) {
    await Promise.all([bus.runOnce({ timeoutMs: 4000 }), f.clock.advance(35_000)])
    expect(f.handled).toEqual(handled)
  }
  await f.stop(bus)
})
