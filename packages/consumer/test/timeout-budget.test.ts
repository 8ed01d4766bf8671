import { describe, expect, it } from '@jest/globals'
import {
  defineContract,
  defineHandler,
  OptionsError,
  reject,
  retry,
  type FailureClassifier,
} from '@litebus/core'
import { bench, contractHeaders, orderPlaced } from './arrange.ts'

class NoAnswer extends Error {
  readonly category: 'TIMEOUT' | 'DEPENDENCY'
  constructor(category: 'TIMEOUT' | 'DEPENDENCY') {
    super('no answer')
    this.category = category
  }
}
const noAnswer = (): never => {
  throw new NoAnswer('DEPENDENCY')
}
const classifier: FailureClassifier = (error) =>
  error instanceof NoAnswer ? { category: error.category, code: 'NO_ANSWER' } : undefined
const ids = (messages: readonly { readonly messageId?: string }[]) =>
  messages.map(({ messageId }) => messageId)

describe('parking after timeouts and dependency failures', () => {
  it.each(['TIMEOUT', 'DEPENDENCY'] as const)(
    'of category %s stops after ten messages: the next is held and intake pauses',
    async (category) => {
      const { broker, clock, consumer, order, waiting, logged } = bench()
      const subject = consumer(
        () => {
          throw new NoAnswer(category)
        },
        { classifier },
      )
      const ten = Array.from({ length: 10 }, (_, index) => `m${String(index)}`)
      order(...ten, 'b', 'c')
      await subject.start()
      await clock.advance(60_000)
      expect([subject.state, subject.pausedBy]).toEqual(['paused', ['dependency']])
      expect(ids(waiting('orders.dead'))).toEqual(ten)
      expect(broker.count('orders')).toMatchObject({ ready: 1, unsettled: 1 })
      expect(
        logged.filter(({ message }) => message.startsWith('the timeout budget is used up')),
      ).toHaveLength(1)
      await subject.stop()
      expect(broker.count('orders').ready).toBe(2)
    },
  )

  it('goes on while another handler succeeds, so that one outage does not stop both', async () => {
    const { broker, clock, consumer, order, put, waiting } = bench()
    const mail = defineHandler({
      contract: defineContract({ name: 'mail', version: 1 }),
      handle: () => undefined,
    })
    const handlers = [defineHandler({ contract: orderPlaced, handle: noAnswer }), mail]
    const subject = consumer(noAnswer, { classifier, handlers })
    for (let index = 0; index < 15; index++) {
      order(`order ${String(index)}`)
      put({
        messageId: `mail ${String(index)}`,
        headers: { ...contractHeaders, 'litebus-contract-name': 'mail' },
      })
    }
    await subject.start()
    await clock.advance(60_000)
    expect(subject.pausedBy).toEqual([])
    expect(broker.count('orders')).toMatchObject({ ready: 0, unsettled: 0 })
    expect(waiting('orders.dead')).toHaveLength(15)
    await subject.stop()
  })

  it('does not let a few hung messages block the others', async () => {
    const { clock, consumer, order, seen, waiting } = bench()
    const hanging = new Promise<undefined>(() => undefined)
    const subject = consumer(({ id }) => (id === 'good' ? undefined : hanging))
    order('stuck', 'stuck too', 'good')
    await subject.start()
    await clock.advance(81_000)
    expect(seen.at(-1)?.order.id).toBe('good')
    expect([subject.counts().acked, waiting('orders.dead').length]).toEqual([1, 2])
    await subject.stop()
  })

  it('resumes when the dependency recovers, without using an attempt', async () => {
    const { clock, consumer, order, seen, waiting } = bench()
    let down = true
    const subject = consumer(() => (down ? noAnswer() : undefined), {
      classifier,
      timeoutBudget: { max: 1 },
    })
    order('a', 'b', 'c')
    await subject.start()
    await clock.advance(10_000)
    down = false
    await clock.advance(30_000)
    expect(subject.counts()).toMatchObject({ acked: 2, acked_dead_letter: 1, inFlight: 0 })
    expect(subject.pausedBy).toEqual([])
    expect(ids(waiting('orders.dead'))).toEqual(['a'])
    expect(new Set(seen.map(({ context }) => context.attempt))).toEqual(new Set([1]))
    await subject.stop()
  })

  it('allows one more message per refill interval and per success, up to max', async () => {
    const { clock, consumer, order, waiting } = bench()
    const subject = consumer(({ id }) => (id.startsWith('ok') ? undefined : noAnswer()), {
      classifier,
      timeoutBudget: { refillMs: 60_000, max: 3 },
    })
    order('a', 'b', 'c', 'd')
    await subject.start()
    await clock.advance(59_000)
    expect(ids(waiting('orders.dead'))).toEqual(['a', 'b', 'c'])
    await clock.advance(31_000)
    expect(ids(waiting('orders.dead'))).toEqual(['a', 'b', 'c', 'd'])
    order('ok1', 'ok2', 'ok3', 'ok4', 'ok5', 'e', 'f', 'g', 'h')
    await clock.advance(1000)
    expect(ids(waiting('orders.dead'))).toEqual(['a', 'b', 'c', 'd', 'e', 'f', 'g'])
    expect(subject.pausedBy).toEqual(['dependency'])
    await subject.stop()
  })

  it('does not limit permanent failures or other failure categories', async () => {
    const { clock, consumer, order, waiting } = bench()
    const subject = consumer(({ id }) => (id === 'r' ? reject({ code: 'NO' }) : retry({ code: 'LATER' })))
    order('r', 'b', 'c', 'd')
    await subject.start()
    await clock.advance(1000)
    expect(ids(waiting('orders.dead'))).toEqual(['r', 'b', 'c', 'd'])
    await subject.stop()
  })

  it('returns each held delivery once at the hold limit, and resubscribes only after the budget refills', async () => {
    const { broker, clock, consumer, order, waiting } = bench()
    const subject = consumer(noAnswer, {
      classifier,
      concurrency: 3,
      holdLimitMs: 120_000,
      timeoutBudget: { max: 1 },
    })
    order('a', 'b', 'c', 'd')
    await subject.start()
    await clock.advance(119_000)
    expect(subject.state).toBe('paused')
    await clock.advance(2000)
    expect(subject.state).toBe('suspended')
    expect(subject.counts()).toMatchObject({ acked_dead_letter: 1, inFlight: 0, unresolved: 0 })
    expect(broker.count('orders')).toMatchObject({ ready: 3, unsettled: 0 })
    await clock.advance(5 * 60_000)
    expect(ids(waiting('orders.dead'))).toHaveLength(2)
    await subject.stop()
  })

  it('is unlimited when the timeout budget is off', async () => {
    const { clock, consumer, order, waiting } = bench()
    const subject = consumer(noAnswer, { classifier, timeoutBudget: false })
    order('a', 'b', 'c')
    await subject.start()
    await clock.advance(1000)
    expect(ids(waiting('orders.dead'))).toEqual(['a', 'b', 'c'])
    await subject.stop()
  })

  it('refuses invalid budget values, and reports all of them at once', () => {
    const { consumer } = bench()
    const wrong = () => consumer(noAnswer, { timeoutBudget: { refillMs: 0, perSuccess: -1, max: 0 } })
    expect(wrong).toThrow(OptionsError)
    expect(wrong).toThrow(/refillMs.*perSuccess.*max/su)
  })
})
