import { describe, expect, it } from '@jest/globals'
import {
  defineContract,
  InvalidOperationError,
  MessageContractNotRegisteredError,
  OptionsError,
  reject,
  retry,
  type HandlerContext,
  type HandlerReturn,
} from '@litebus/core'
import { createInboxProcessor, defineHandler } from '../src/index.ts'
import { bench, orderPlaced, type Order } from './arrange.ts'

const handler = (handle: (order: Order, context: HandlerContext) => HandlerReturn) =>
  defineHandler({ contract: orderPlaced, handle })

describe('a handler that', () => {
  it('returns nothing completes its message', async () => {
    const { inbox, processor, row } = bench()
    const { id } = await inbox.accept(orderPlaced, { id: '1' })
    await processor([handler(() => undefined)]).processPending()
    expect((await row(id))?.state).toBe('succeeded')
  })

  it('asks for a retry gets one after the delay it asks for, with its code kept', async () => {
    const { clock, inbox, processor, row } = bench()
    const { id } = await inbox.accept(orderPlaced, { id: '1' })
    const subject = processor([
      handler((_order, { attempt }) => (attempt === 1 ? retry({ code: 'later', afterMs: 50 }) : undefined)),
    ])
    await subject.processPending()
    expect(await row(id)).toMatchObject({
      state: 'retryScheduled',
      dueAt: new Date(clock.now() + 50),
      failures: [{ attempt: 1, category: 'UNKNOWN', code: 'LATER' }],
    })
    await clock.advance(50)
    expect((await subject.processPending()).succeeded).toBe(1)
  })

  it.each([0, -1])('asks for a retry after %p ms is retried immediately', async (afterMs) => {
    const { inbox, processor } = bench()
    await inbox.accept(orderPlaced, { id: '1' })
    const subject = processor([
      handler((_order, { attempt }) => (attempt === 1 ? retry({ code: 'X', afterMs }) : undefined)),
    ])
    await subject.processPending()
    expect((await subject.processPending()).succeeded).toBe(1)
  })

  it('rejects parks its message at once', async () => {
    const { inbox, processor, row } = bench()
    const { id } = await inbox.accept(orderPlaced, { id: '1' })
    await processor([handler(() => reject({ code: 'never' }))]).processPending()
    expect(await row(id)).toMatchObject({
      state: 'parked',
      failures: [{ category: 'REJECTED', code: 'NEVER' }],
    })
  })

  it('throws fails the attempt, classified by type and code; its error text is kept only if enabled', async () => {
    for (const keepErrorText of [true, false]) {
      const { inbox, processor, row } = bench()
      const { id } = await inbox.accept(orderPlaced, { id: '1' })
      const throws = handler(() => {
        throw Object.assign(new Error('password=hunter2'), { code: 'ECONNREFUSED' })
      })
      await processor([throws], { keepErrorText }).processPending()
      const record = await row(id)
      expect(record).toMatchObject({
        state: 'retryScheduled',
        failures: [{ category: 'DEPENDENCY', code: 'ECONNREFUSED' }],
      })
      expect(JSON.stringify(record?.failures).includes('hunter2')).toBe(keepErrorText)
    }
  })

  it.each([
    new MessageContractNotRegisteredError('forgotten in createOutbox'),
    new InvalidOperationError('a transaction that has ended'),
    new OptionsError('outbox', ['wrong']),
  ])(
    'gets %s from a LiteBus call has its message retried, since a deployment may fix the error',
    async (error) => {
      const { inbox, processor, row } = bench()
      const { id } = await inbox.accept(orderPlaced, { id: '1' })
      const failing = handler(() => {
        throw error
      })
      await processor([failing]).processPending()
      expect(await row(id)).toMatchObject({ state: 'retryScheduled', failures: [{ code: error.code }] })
    },
  )

  it('throws an error that a custom classifier marks as permanent parks its message', async () => {
    const { inbox, processor, row } = bench()
    const { id } = await inbox.accept(orderPlaced, { id: '1' })
    const failing = handler(() => {
      throw new RangeError('x')
    })
    const classifier = (error: unknown) =>
      error instanceof RangeError ? ({ category: 'VALIDATION', code: 'range' } as const) : undefined
    await processor([failing], { classifier }).processPending()
    expect(await row(id)).toMatchObject({
      state: 'parked',
      failures: [{ category: 'VALIDATION', code: 'RANGE' }],
    })
  })

  it('returns an error parks its message instead of completing it', async () => {
    const { inbox, processor, row } = bench()
    const { id } = await inbox.accept(orderPlaced, { id: '1' })
    await processor([handler(() => new Error('declined') as never)]).processPending()
    expect(await row(id)).toMatchObject({ state: 'parked', failures: [{ code: 'HANDLER_RESULT_INVALID' }] })
  })
})

describe('what a handler is given', () => {
  it('is the message and its metadata', async () => {
    const { clock, inbox, processor } = bench()
    const traceparent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01'
    const facts = {
      tenantId: 't',
      orderingKey: 'k',
      correlationId: 'c',
      causationId: 'd',
      headers: { note: 'n' },
      trace: { traceparent },
    }
    const { id } = await inbox.accept(orderPlaced, { id: '1' }, facts)
    const seen: { order: Order; context: HandlerContext }[] = []
    await processor([
      handler((order, context) => {
        seen.push({ order, context })
      }),
    ]).processPending()
    expect(seen[0]?.order).toEqual({ id: '1' })
    expect(seen[0]?.context).toMatchObject({
      ...facts,
      messageId: id,
      handler: 'order-placed',
      attempt: 1,
      contract: { name: 'order-placed', version: 1 },
      createdAt: new Date(clock.now()),
    })
    expect([seen[0]?.context.signal.aborted, seen[0]?.context.stopping.aborted]).toEqual([false, false])
  })
})

describe('versions', () => {
  const v3 = defineContract<{ name: string; unit: string }>({
    name: 'order-placed',
    version: 3,
    upcast: {
      1: (old) => ({ name: (old as Order).id }),
      2: (old) => ({ ...(old as { name: string }), unit: 'piece' }),
    },
  })

  it('older ones are upcast step by step to the version of the handler', async () => {
    const { processor, store } = bench()
    const seen: unknown[] = []
    await store({ id: '1' })
    await store({ name: '2' }, { contractVersion: 2 })
    await store({ name: '3', unit: 'box' }, { contractVersion: 3 })
    await processor([
      defineHandler({
        contract: v3,
        handle(message, { contract }) {
          seen.push([message, contract.version])
        },
      }),
    ]).processPending()
    expect(seen).toEqual([
      [{ name: '1', unit: 'piece' }, 1],
      [{ name: '2', unit: 'piece' }, 2],
      [{ name: '3', unit: 'box' }, 3],
    ])
  })
})

describe('a message that cannot be dispatched', () => {
  it('because it fails its schema is parked, and the others continue', async () => {
    const { processor, row, store } = bench()
    const bad = await store({ id: 7 })
    const good = await store({ id: '1' })
    const summary = await processor([handler(() => undefined)]).processPending()
    expect(summary).toMatchObject({ deadLettered: 1, succeeded: 1 })
    expect([await row(bad), (await row(good))?.state]).toMatchObject([
      { failures: [{ code: 'PAYLOAD_INVALID' }] },
      'succeeded',
    ])
  })

  it('is ignored by a processor that is restricted to other contracts', async () => {
    const { processor, row, store } = bench()
    const id = await store({ id: '1' }, { contractName: 'other' })
    await processor([handler(() => undefined)], { contracts: ['order-placed'] }).processPending()
    expect((await row(id))?.state).toBe('awaiting')
  })
})

describe('construction', () => {
  it.each([
    ['no handler', [], /at least one handler/],
    [
      'two handlers of one contract and version',
      [handler(() => undefined), handler(() => undefined)],
      /two of order-placed version 1/,
    ],
    [
      'a handler that cannot be called',
      [{ contract: orderPlaced, handle: 'x' as never }],
      /handler.handle to be a function, found text/,
    ],
  ])('refuses %s', (_name, handlers, message) => {
    const { processor } = bench()
    expect(() => processor(handlers)).toThrow(message)
  })

  it('refuses an outbox store and invalid tuning options', () => {
    const { processor, storage } = bench()
    const handlers = [handler(() => undefined)]
    expect(() => createInboxProcessor({ store: storage.outbox as never, handlers })).toThrow(/inbox face/)
    expect(() => processor(handlers, { leaseMs: 1000, heartbeatMs: 600 })).toThrow(/heartbeatMs/)
    expect(() => processor(handlers, { contracts: ['order-place'] })).toThrow(
      /those of the handlers \(order-placed\), found order-place/,
    )
  })
})
