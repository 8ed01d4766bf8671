import { describe, expect, it } from '@jest/globals'
import type { ConsumerOptions } from '../src/index.ts'
import { bench, done } from './arrange.ts'

const deadLetterDestination = 'orders.dead'

describe('options that contradict each other', () => {
  it.each<[string, Partial<ConsumerOptions>, readonly string[]]>([
    ['prefetch below concurrency', { concurrency: 10, prefetch: 1 }, ['prefetch', 'concurrency (10)']],
    [
      'one destination for retries and dead letters',
      {
        retry: {
          mode: 'retryDestination',
          ordering: 'allowReorder',
          retryDestination: deadLetterDestination,
          deadLetterDestination,
        },
      },
      ['retryDestination', 'deadLetterDestination'],
    ],
    ['a timeout budget', { timeoutBudget: false } as never, ['expected no timeoutBudget', 'maxAttempts']],
    [
      'an unknown value of onPermanent',
      { retry: { onPermanent: 'discard' as never, deadLetterDestination } },
      ['onPermanent', 'discard'],
    ],
  ])('are refused by name: %s', (_name, options, names) => {
    const { consumer } = bench()
    for (const name of names) expect(() => consumer(done, options)).toThrow(name)
  })
})
