import { describe, expect, it } from '@jest/globals'
import { defineContract, OptionsError } from '@litebus/core'
import { eventually } from '../../../integration-tests/support/services/eventually.ts'
import { createOutbox, createOutboxProcessor } from '../src/index.ts'
import { answering, bench, orderPlaced, type Order } from './arrange.ts'

describe('construction', () => {
  it('requires exactly one of transport and dispatcher', () => {
    const { storage, transport } = bench()
    const dispatcher = { dispatch: () => ({ kind: 'succeeded' }) as const }
    expect(() => createOutboxProcessor({ store: storage.outbox })).toThrow(
      /exactly one of transport and dispatcher, found none/,
    )
    expect(() => createOutboxProcessor({ store: storage.outbox, transport, dispatcher })).toThrow(
      /found both/,
    )
  })

  it('names every fault at once', () => {
    const { storage, transport } = bench()
    const create = (): unknown =>
      createOutboxProcessor({ store: storage.inbox, transport, publishTimeoutMs: 60_000 })
    expect(create).toThrow(OptionsError)
    expect(create).toThrow(/found the inbox.*publishTimeoutMs above 0 and below leaseMs \(60000\)/)
  })
})

it('keeps a message that a faulty resolver cannot route, and logs it', async () => {
  const { logged, outbox, relay, stands } = bench()
  const { id } = await outbox.enqueue(orderPlaced, { id: '1' })
  const resolve = () => Promise.resolve({ destination: 'billing' }) as never
  await relay({ routing: { resolve } }).processPending()
  expect(await stands(id)).toBe('awaiting 0')
  expect(logged).toMatchObject([
    { message: 'message skipped', fields: { messageId: id, place: 'outbox', code: 'ROUTING_FAILED' } },
  ])
})

it('keeps a message that it cannot route for the relay that replaces it', async () => {
  const { clock, outbox, relay, waiting } = bench()
  await outbox.enqueue(orderPlaced, { id: '1' })
  const resolve = (): never => {
    throw new Error('no route')
  }
  await using faulty = relay({ routing: { resolve } })
  await using corrected = relay()
  faulty.start()
  await clock.advance(100)
  corrected.start()
  await faulty.stop()
  await clock.advance(1000)
  expect(waiting('orders')).toHaveLength(1)
})

it('leaves a message to another relay if only this one cannot reach the broker', async () => {
  const { clock, outbox, relay, transport, waiting } = bench()
  await outbox.enqueue(orderPlaced, { id: '1' })
  const failure = { category: 'DEPENDENCY', code: 'DOWN' } as const
  await using disconnected = relay({
    transport: {
      ...answering(transport, () => ({ status: 'unavailable', failure })),
      probe: () => Promise.reject(new Error('down')),
    },
  })
  await using healthy = relay()
  disconnected.start()
  await clock.advance(10)
  healthy.start()
  // Until its circuit opens, the disconnected relay wins each race for the message.
  await clock.advance(6000)
  expect(waiting('orders')).toHaveLength(1)
})

it('publishes messages of unknown contracts and versions even if validation is on', async () => {
  const { clock, relay, storage, waiting } = bench()
  const newer = defineContract<Order>({ name: 'orders', version: 2 })
  const another = defineContract<Order>({ name: 'other', version: 1 })
  const writer = createOutbox({ store: storage.outbox, contracts: [newer, another] })
  await writer.enqueue(newer, { id: '1' })
  await writer.enqueue(another, { id: '2' })
  const old = relay({ validate: [orderPlaced] })
  expect(await old.processPending()).toMatchObject({ succeeded: 2 })
  await clock.advance(1)
  expect([waiting('orders').length, waiting('other').length]).toEqual([1, 1])
})

describe('the content type of a message whose contract has a serializer', () => {
  const serializer = {
    contentType: 'application/x-protobuf',
    serialize: () => new Uint8Array([1]),
    deserialize: () => ({ id: '1' }),
  }
  const binary = defineContract<Order>({ name: 'orders', version: 1, serializer })

  it('is published by a relay that knows no contracts', async () => {
    const { relay, storage, waiting } = bench()
    await createOutbox({ store: storage.outbox, contracts: [binary] }).enqueue(binary, { id: '1' })
    await relay().processPending()
    expect(waiting('orders')[0]?.contentType).toBe('application/x-protobuf')
  })

  it('comes from the contract in validate if an earlier version stored none', async () => {
    const { outbox, relay, waiting } = bench()
    await outbox.enqueue(orderPlaced, { id: '1' })
    await relay({ validate: [binary] }).processPending()
    expect(waiting('orders')[0]?.contentType).toBe('application/x-protobuf')
  })

  it('is overridden by the option of the relay', async () => {
    const { relay, storage, waiting } = bench()
    await createOutbox({ store: storage.outbox, contracts: [binary] }).enqueue(binary, { id: '1' })
    await relay({ validate: [binary], contentType: 'application/vnd.orders' }).processPending()
    expect(waiting('orders')[0]?.contentType).toBe('application/vnd.orders')
  })
})

it('does not publish after its lease has expired, since another relay may have published the message', async () => {
  const { broker, clock, outbox, relay, storage, transport, waiting } = bench()
  const probe = Promise.withResolvers<undefined>()
  const { id } = await outbox.enqueue(orderPlaced, { id: '1' })
  broker.faults.failNextPublish({ status: 'ambiguous', stored: false })
  const store = { ...storage.outbox, renew: () => Promise.reject(new Error('cut off')) }
  const slow = { ...transport, probe: () => probe.promise }
  const pass = relay({ store, transport: slow, leaseMs: 1000, heartbeatMs: 400 }).processPending()
  await clock.advance(1500)
  expect(await relay({ store: storage.another().outbox }).processPending()).toMatchObject({ succeeded: 1 })
  probe.resolve(undefined)
  expect(await pass).toMatchObject({ leaseLost: 1 })
  expect(waiting('orders').map(({ messageId }) => messageId)).toEqual([id])
})

describe('hooks', () => {
  const failing = {
    afterDispatch: () => {
      throw new Error('hook')
    },
  }

  it('that fail after a confirmed publish do not park the message', async () => {
    const { outbox, relay, stands } = bench()
    const { id } = await outbox.enqueue(orderPlaced, { id: '1' })
    await relay({ hooks: failing }).processPending()
    expect(await stands(id)).toBe('succeeded 1')
  })

  it('park the message if configured to', async () => {
    const { outbox, relay, stands } = bench()
    const { id } = await outbox.enqueue(orderPlaced, { id: '1' })
    await relay({ hooks: failing, onHookFailure: 'deadLetter' }).processPending()
    expect(await stands(id)).toBe('parked 1')
  })

  it('park the message by default with an in-process dispatcher', async () => {
    const { outbox, relay, stands } = bench()
    const { id } = await outbox.enqueue(orderPlaced, { id: '1' })
    const dispatcher = { dispatch: () => ({ kind: 'succeeded' }) as const }
    await relay({ hooks: failing, dispatcher }).processPending()
    expect(await stands(id)).toBe('parked 1')
  })

  it('that fail before the dispatch publish nothing and fail the attempt', async () => {
    const { outbox, relay, stands, waiting } = bench()
    const { id } = await outbox.enqueue(orderPlaced, { id: '1' })
    const hooks = { beforeDispatch: failing.afterDispatch }
    await relay({ hooks }).processPending()
    expect([await stands(id), waiting('orders')]).toEqual(['retryScheduled 1', []])
  })
})

describe('validation before a publish', () => {
  const strict = defineContract<{ id: string }>({
    name: 'orders',
    version: 1,
    schema: {
      '~standard': {
        version: 1,
        vendor: 'test',
        validate: (value) =>
          (value as { id: string }).id === 'good'
            ? { value: { id: 'good' } }
            : { issues: [{ message: 'bad' }] },
      },
    },
  })

  it('parks messages that fail their schema at once, and publishes the rest unchanged', async () => {
    const { outbox, relay, stands, waiting } = bench()
    const bad = await outbox.enqueue(orderPlaced, { id: 'bad' })
    const good = await outbox.enqueue(orderPlaced, { id: 'good' })
    expect(await relay({ validate: [strict] }).processPending()).toMatchObject({
      succeeded: 1,
      deadLettered: 1,
    })
    expect([await stands(bad.id), await stands(good.id)]).toEqual(['parked 1', 'succeeded 1'])
    expect(waiting('orders')).toHaveLength(1)
  })

  it('is off by default', async () => {
    const { outbox, relay, waiting } = bench()
    await outbox.enqueue(orderPlaced, { id: 'bad' })
    await relay().processPending()
    expect(waiting('orders')).toHaveLength(1)
  })
})

describe('batches', () => {
  it('of two lease calls overlap: one is sent while the other waits for its confirms', async () => {
    const { broker, outbox, relay, waiting } = bench()
    for (const id of ['1', '2', '3', '4', '5']) await outbox.enqueue(orderPlaced, { id })
    const confirm = broker.faults.holdConfirms()
    const subject = relay({ batchSize: 2 })
    subject.start()
    const published = (count: number): Promise<void> =>
      eventually(
        () => {
          expect(waiting('orders')).toHaveLength(count)
        },
        { expectation: `${String(count)} messages to be published`, intervalMs: 5 },
      )
    await published(4)
    confirm()
    await published(5)
    await subject.stop()
  })
})
