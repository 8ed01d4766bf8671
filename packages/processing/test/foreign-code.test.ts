import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals'
import { StoreUnavailableError, type FailureClassifier, type Logger, type Telemetry } from '@litebus/core'
import { createProcessor, type DispatchOutcome } from '../src/index.ts'
import { bench, succeed } from './arrange.ts'

const refuse = (): never => {
  throw new Error('broken')
}
const reject = (): never => Promise.reject(new Error('broken')) as never
const loggers: readonly (readonly [string, Logger])[] = [refuse, reject].map((broken) => [
  broken === refuse ? 'throws' : 'rejects',
  { debug: broken, info: broken, warn: broken, error: broken },
])
const telemetries: readonly (readonly [string, Telemetry])[] = [refuse, reject].map((broken) => [
  broken === refuse ? 'throws' : 'rejects',
  { count: broken, record: broken, observe: broken, startSpan: broken },
])

describe('application callbacks around a dispatch', () => {
  let warned: unknown[][]
  beforeEach(() => {
    warned = []
    jest.spyOn(process, 'emitWarning').mockImplementation((...warning: unknown[]) => {
      warned.push(warning)
    })
  })
  afterEach(() => {
    jest.restoreAllMocks()
  })

  it.each(telemetries)(
    'telemetry that %s does not affect message processing, and causes one warning',
    async (_how, telemetry) => {
      const { add, clock, processor, stateOf } = bench()
      const ids = await add(undefined, undefined, undefined)
      const subject = processor(succeed, { telemetry, concurrency: 1, pollMs: 100 })
      subject.start()
      await clock.advance(500)
      expect(await Promise.all(ids.map(stateOf))).toEqual(['succeeded', 'succeeded', 'succeeded'])
      expect((await subject.stop()).graceful).toBe(true)
      expect(warned).toHaveLength(1)
    },
  )

  it.each(loggers)(
    'a logger that %s does not stop the loop, and causes one process warning',
    async (_how, logger) => {
      const { add, clock, processor, stateOf, storage } = bench()
      const [id = ''] = await add(undefined)
      let faults = 2
      const store: typeof storage.inbox = {
        ...storage.inbox,
        lease: (request) =>
          faults-- > 0 ? Promise.reject(new StoreUnavailableError('down')) : storage.inbox.lease(request),
      }
      const subject = processor(succeed, { logger, store, pollMs: 100 })
      subject.start()
      await clock.advance(2000)
      expect(await stateOf(id)).toBe('succeeded')
      await subject.stop()
      expect(warned.map(([text]) => text)).toEqual([
        'the logger given to LiteBus failed (Error); further failures of it are not reported',
      ])
    },
  )

  it.each<readonly [string, FailureClassifier]>([
    ['throws', refuse],
    ['returns null', () => null as never],
    ['returns an unknown category', () => ({ category: 'WEATHER', code: 'RAIN' }) as never],
    ['returns a code that is not a string', () => ({ category: 'TIMEOUT', code: 7 }) as never],
    ['returns a promise', () => Promise.reject(new Error('later')) as never],
  ])('a classifier that %s is replaced by the default classifier', async (_how, classifier) => {
    const { add, clock, processor, storage, logged } = bench()
    const [id = ''] = await add(undefined)
    const fault = Object.assign(new Error('x'), { code: 'ECONNRESET' })
    const pass = processor(() => Promise.reject(fault), { classifier }).processPending()
    await clock.advance(1)
    expect(await pass).toMatchObject({ failed: 1 })
    expect((await storage.inbox.get(id))?.failures).toMatchObject([
      { category: 'DEPENDENCY', code: 'ECONNRESET' },
    ])
    expect(logged).toEqual([
      'the failure classifier failed; using the default classifier',
      'a message failed and will be retried',
    ])
  })

  it.each<readonly [string, unknown, object]>([
    ['nothing', undefined, { deadLettered: 1 }],
    ['an unknown kind', { kind: 'done' }, { deadLettered: 1 }],
    ['a failure without a category', { kind: 'failed' }, { failed: 1 }],
    ['an unknown category', { kind: 'failed', failure: { category: 'X', code: 'Y' } }, { failed: 1 }],
  ])('a dispatcher that returns %s fails only its own message', async (_what, answer, expected) => {
    const { add, clock, processor } = bench()
    const [bad] = await add(undefined, undefined, undefined)
    const pass = processor(({ message }) =>
      message.id === bad ? (answer as DispatchOutcome) : succeed(),
    ).processPending()
    await clock.advance(1)
    expect(await pass).toMatchObject({ ...expected, succeeded: 2, persistFailed: 0 })
  })

  it('a dispatcher whose close throws does not prevent a graceful stop', async () => {
    const { storage } = bench()
    const subject = createProcessor({
      store: storage.inbox,
      dispatcher: { dispatch: succeed, close: refuse },
    })
    expect((await subject.stop()).graceful).toBe(true)
  })
})

describe('a group of settlements', () => {
  it('is retried entry by entry when the store refuses one, so that the others succeed', async () => {
    const { add, clock, processor, storage } = bench()
    const [bad = ''] = await add(undefined, undefined, undefined)
    const store: typeof storage.inbox = {
      ...storage.inbox,
      settle: (outcomes) =>
        outcomes.some(({ lease }) => lease.id === bad)
          ? Promise.reject(new TypeError('cannot encode'))
          : storage.inbox.settle(outcomes),
    }
    const pass = processor(succeed, { store }).processPending()
    await clock.advance(1)
    expect(await pass).toMatchObject({ succeeded: 2, persistFailed: 1 })
  })

  it('of successes is not held up by failures that cannot be stored', async () => {
    const { add, clock, processor, stateOf, storage } = bench()
    const [failing = '', other = ''] = await add(undefined, undefined)
    let unavailable = true
    const store: typeof storage.inbox = {
      ...storage.inbox,
      settle: (outcomes) =>
        unavailable && outcomes.some(({ kind }) => kind !== 'succeeded')
          ? Promise.reject(new StoreUnavailableError('down'))
          : storage.inbox.settle(outcomes),
    }
    const pass = processor(
      ({ message }) => (message.id === failing ? Promise.reject(new Error('x')) : succeed()),
      { store },
    ).processPending()
    await clock.advance(40)
    expect(await stateOf(other)).toBe('succeeded')
    unavailable = false
    await clock.advance(1000)
    expect(await pass).toMatchObject({ succeeded: 1, failed: 1, leaseLost: 0 })
  })
})
