import { describe, expect, it } from '@jest/globals'
import { retry, type RetryProfile } from '@litebus/core'
import { bench } from './arrange.ts'

describe('retry copies', () => {
  it('are delayed in the consumer if their destination cannot delay', async () => {
    const { clock, consumer, order, seen, transport, waiting } = bench()
    const subject = consumer(() => retry({ code: 'LATER' }), {
      transport: {
        ...transport,
        capabilitiesOf: (name) => ({
          ...transport.capabilitiesOf(name),
          ...(name === 'orders.retry' ? { delayedDelivery: false, maxDelayMs: 0 } : {}),
        }),
      },
      retry: {
        deadLetterDestination: 'orders.dead',
        mode: 'retryDestination',
        ordering: 'allowReorder',
        retryDestination: 'orders.retry',
        backoff: { initialDelayMs: 5000, jitter: 'none' },
      },
    })
    order('a')
    await subject.start()
    await clock.advance(4999)
    expect([seen.length, waiting('orders.retry').length]).toEqual([1, 0])
    await clock.advance(2)
    expect(waiting('orders.retry')).toHaveLength(1)
    await subject.stop()
  })
})

describe('a failure that is retried', () => {
  const preserve = { ordering: 'preserve', destinationOrdered: true } as const
  const modes: readonly [string, RetryProfile][] = [
    ['inline', { mode: 'inline' }],
    ['blocking', { mode: 'blocking' }],
    ['pausePartition', { mode: 'pausePartition' }],
    ['brokerDelayed', { mode: 'brokerDelayed' }],
    ['retryDestination', { mode: 'retryDestination', ordering: 'allowReorder', retryDestination: 'orders' }],
    ['inline under preserve', { mode: 'inline', ...preserve }],
  ]

  it.each(modes)('in mode %s is never redelivered before its delay', async (_name, profile) => {
    const { clock, consumer, order, seen } = bench([
      { name: 'orders', ordered: profile.ordering === 'preserve' },
    ])
    const subject = consumer(() => retry({ code: 'LATER' }), {
      retry: {
        ...profile,
        maxAttempts: 4,
        deadLetterDestination: 'orders.dead',
        backoff: { kind: 'fixed', initialDelayMs: 1000, jitter: 'none' },
      },
    })
    order('a')
    await subject.start()
    for (const attempts of [1, 2, 3, 4]) {
      await clock.advance(attempts === 1 ? 990 : 1000)
      expect(seen).toHaveLength(attempts)
    }
    await subject.stop()
  })
})
