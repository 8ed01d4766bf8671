import { describe, expect, it } from '@jest/globals'
import { byKey, scheduleRecurring, type WorkflowContext } from '@litebus/bus'
import { reject, retry, type BatchItem } from '@litebus/core'
import { Controller, Inject, Injectable, Scope } from '@nestjs/common'
import { REQUEST } from '@nestjs/core'
import {
  HandlerGroup,
  LiteBusService,
  OnBatch,
  OnMessage,
  OnSchedule,
  OnWorkflow,
  type MessageContext,
} from '../src/index.ts'
import { getTestBus } from '../src/testing.ts'
import { builderOf, invoiced, placed, start, startWithTestBus, type Order } from './fixture.ts'

describe('discovery', () => {
  class Billing {
    @OnMessage(placed)
    async issue(order: Order, context: MessageContext) {
      await context.send(invoiced, order)
    }
  }
  @Controller()
  class Derived extends Billing {}
  const again = { provide: 'again', inject: [Billing], useFactory: (billing: Billing) => billing }

  it.each([
    ['a value', { providers: [{ provide: 'b', useValue: new Billing() }] }],
    ['a factory', { providers: [{ provide: 'b', useFactory: () => Promise.resolve(new Billing()) }] }],
    [
      'a scoped factory',
      { providers: [{ provide: Billing, scope: Scope.REQUEST, useFactory: () => new Billing() }] },
    ],
    ['a transient class', { providers: [{ provide: 'b', scope: Scope.TRANSIENT, useClass: Billing }] }],
    ['a class with aliases', { providers: [{ provide: 'b', useExisting: Billing }, Billing, again] }],
    ['the base class of a controller', { controllers: [Derived] }],
    [
      'a class beside unusual values',
      {
        providers: [
          Billing,
          ...[null, 1, Object.create(null) as object].map((useValue) => ({ provide: Symbol(), useValue })),
        ],
      },
    ],
  ])('finds the handler of %s once', async (_, metadata) => {
    await using app = await startWithTestBus(metadata)
    await app.bus.deliver(placed, { id: '7' })
    expect(await app.bus.sent(invoiced)).toMatchObject([{ payload: { id: '7' } }])
  })
})

it('gives each attempt its own request scope', async () => {
  const seen: string[] = []
  @Injectable({ scope: Scope.REQUEST })
  class Session {
    @Inject(REQUEST) context!: MessageContext
    uses = 0
  }
  class Billing {
    @Inject(Session) session!: Session
    @OnMessage(placed, { maxAttempts: 2 })
    issue() {
      seen.push([this.session.context.tenantId, this.session.context.attempt, ++this.session.uses].join())
      return retry({ code: 'BUSY' })
    }
  }
  await using app = await startWithTestBus({ providers: [Billing, Session] })
  await Promise.all(['a', 'b'].map((tenantId) => app.bus.send(placed, { id: '7' }, { tenantId })))
  await app.bus.advance(60_000)
  expect(seen.sort()).toEqual(['a,1,1', 'a,2,1', 'b,1,1', 'b,2,1'])
})

it.each([
  [{}, 2],
  [{ mail: { maxAttempts: 3 } }, 3],
])('applies the group of a class, under the groups %j of the module', async (groups, attempts) => {
  @HandlerGroup('mail', { maxAttempts: 2 })
  class Mail {
    @OnMessage(placed)
    receipt() {
      throw new Error('refused')
    }
    @OnMessage(placed, { group: 'audit' })
    audit() {
      return reject({ code: 'NO' })
    }
  }
  await using app = await startWithTestBus({ providers: [Mail] }, { groups })
  await app.bus.deliver(placed, { id: '7' })
  await app.bus.advance(3_600_000)
  const letters = await app.bus.deadLetters()
  expect(Object.fromEntries(letters.map((letter) => [letter.group, letter.attempts]))).toEqual({
    mail: attempts,
    audit: 1,
  })
})

it('runs schedules and timers', async () => {
  class Digest {
    seen: string[] = []
    @OnSchedule(placed, { cron: '* * * * *', missed: 'once', message: () => ({ id: 'tick' }) })
    send({ id }: Order) {
      this.seen.push(id)
    }
  }
  await using app = await startWithTestBus({ providers: [Digest] })
  const bus = app.get(LiteBusService)
  for (const id of ['kept', 'cancelled']) await bus.schedule(placed, { id }, { key: id, afterMs: 1000 })
  await bus.cancel(placed, { key: 'cancelled' })
  await scheduleRecurring(bus, placed, { id: 'series' }, { key: 'series', missed: 'once', everyMs: 30_000 })
  await app.bus.advance(60_000)
  expect(new Set(app.get(Digest).seen)).toEqual(new Set(['kept', 'series', 'tick']))
})

it('keeps to the maxAttempts and finalErrors of a method and of its group during an outage', async () => {
  const runs: string[] = []
  const fail = (name: string): never => {
    runs.push(name)
    throw Object.assign(new Error('down'), { status: 503 })
  }
  @HandlerGroup('limited', { maxAttempts: 2 })
  class Limited {
    @OnMessage(placed)
    handle() {
      fail('handler')
    }
    @OnWorkflow(invoiced)
    run(_: unknown, { step }: WorkflowContext) {
      return step('call', () => fail('step'))
    }
  }
  class Final {
    @OnMessage(placed, { finalErrors: { Error } })
    handle() {
      fail('final handler')
    }
    @OnWorkflow(invoiced, { finalErrors: { any: () => true } })
    run(_: unknown, { step }: WorkflowContext) {
      return step('call', () => fail('final step'))
    }
  }
  await using app = await startWithTestBus({ providers: [Limited, Final] })
  for (const contract of [placed, invoiced]) await app.bus.deliver(contract, { id: 'a' })
  await app.bus.advance(3_600_000)
  expect(runs.sort()).toEqual(['final handler', 'final step', 'handler', 'handler', 'step', 'step'])
})

it('lets an event cancel a workflow by its key', async () => {
  const reminded: string[] = []
  class Reminders {
    @OnWorkflow(placed, {
      onCancel: 'stop',
      keys: ({ id }) => id,
      cancelOn: [byKey(invoiced, ({ id }) => id)],
    })
    async remind({ id }: Order, { sleep, step }: WorkflowContext) {
      await sleep('a minute', 60_000)
      await step('remind', () => void reminded.push(id))
    }
  }
  await using app = await startWithTestBus({ providers: [Reminders] })
  for (const id of ['a', 'b']) await app.bus.deliver(placed, { id })
  await app.bus.deliver(invoiced, { id: 'a' })
  await app.bus.advance(120_000)
  expect(reminded).toEqual(['b'])
})

describe('the injected bus in a handler', () => {
  it('inherits the tenant and sends once over retries, but only until the attempt ends', async () => {
    const ended = Promise.withResolvers<undefined>()
    let late: Promise<unknown> | undefined
    class Billing {
      @Inject(LiteBusService) bus!: LiteBusService
      @OnMessage(placed, { maxAttempts: 3 })
      async issue(order: Order) {
        late ??= ended.promise.then(() => this.bus.send(invoiced, { id: 'late' }))
        await this.bus.send(invoiced, order)
        throw new Error('failed')
      }
    }
    await using app = await startWithTestBus({ providers: [Billing] })
    await app.bus.deliver(placed, { id: '7' }, { tenantId: 'acme' })
    await app.bus.advance(3_600_000)
    ended.resolve(undefined)
    await late
    expect((await app.bus.sent(invoiced)).map(({ tenantId }) => tenantId)).toEqual(['acme', undefined])
  })

  class Sender {
    @Inject(LiteBusService) bus!: LiteBusService
    async send(orders: readonly Order[]) {
      for (const order of orders) await this.bus.send(invoiced, order)
      return orders.some(({ id }) => id === 'bad') ? reject({ code: 'BAD' }) : undefined
    }
  }
  class Single extends Sender {
    @OnMessage(placed, { transactional: true })
    issue(order: Order) {
      return this.send([order])
    }
  }
  class Batch extends Sender {
    @OnBatch(placed)
    issue(items: readonly BatchItem<Order>[]) {
      return this.send(items.map(({ message }) => message))
    }
  }

  it.each([Single, Batch])('joins the transaction of %p', async (type) => {
    await using app = await startWithTestBus({ providers: [type] })
    for (const id of ['good', 'bad']) await app.bus.send(placed, { id })
    await app.bus.runUntilIdle()
    expect(await app.bus.sent(invoiced)).toMatchObject([{ payload: { id: 'good' } }])
  })
})

it('says how to get a test bus', async () => {
  await using app = await start(builderOf({}))
  expect(() => getTestBus(app)).toThrow('call withTestBus')
})
