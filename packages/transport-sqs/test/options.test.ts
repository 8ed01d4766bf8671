import { describe, expect, it } from '@jest/globals'
import { declareSqsQueues, type SqsQueue } from '@litebus/transport-sqs'
import { resolveSqsOptions } from '../src/options.ts'

describe('options of sqsTransport', () => {
  it('complete a partial reconnect option with the documented defaults', () => {
    expect(resolveSqsOptions({ reconnect: { maxDelayMs: 5000 } }).reconnect).toEqual({
      initialDelayMs: 100,
      multiplier: 2,
      maxDelayMs: 5000,
      jitter: 'full',
    })
  })
})

describe('options of declareSqsQueues', () => {
  const client = {
    send: () => Promise.reject(new Error('no request was expected')),
    destroy: () => undefined,
  }

  it.each([
    [{ name: 'orders', deadletter: { queue: 'dead' } }, 'queues[0].deadletter'],
    [{ name: 'orders', deadLetter: { queue: 'dead', maxReceives: 3 } }, 'queues[0].deadLetter.maxReceives'],
    [{ name: 'orders', deadLetter: { queue: 'dead', maxReceiveCount: 1001 } }, 'from 1 to 1000, found 1001'],
    [{ name: 'orders', deadLetter: {} }, 'expected queues[0].deadLetter.queue, found none'],
  ])('reject %j before any request', async (queue, fault) => {
    const declared = declareSqsQueues({ client: client as never, queues: [queue as SqsQueue] })
    await expect(declared).rejects.toMatchObject({ code: 'OPTIONS_INVALID' })
    await expect(declared).rejects.toThrow(fault)
  })
})
