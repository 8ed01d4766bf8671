import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import type { SqsCalls } from '../src/calls.ts'
import { resolveSqsOptions } from '../src/options.ts'
import { createSqsPublisher } from '../src/publisher.ts'
import { createQueues } from '../src/queues.ts'
import { fakeFifoQueue } from './support/fake-fifo-queue.ts'

it('answers unavailable, and not ambiguous, for what a throttled queue never took', async () => {
  const clock = manualClock()
  const options = resolveSqsOptions({ clock })
  const refusal = Object.assign(new Error('slow down'), {
    name: 'ThrottlingException',
    $metadata: { httpStatusCode: 400 },
  })
  let requests = 0
  const calls: SqsCalls = {
    ...fakeFifoQueue(),
    send() {
      requests += 1
      return Promise.reject(refusal)
    },
  }
  const queues = createQueues(options, calls)
  const closedSignal = new AbortController().signal
  const publisher = createSqsPublisher({ options, calls, queues, isClosed: () => false, closedSignal })
  const message = { destination: 'orders', messageId: 'a', body: Buffer.from('a'), headers: {} }
  const publishing = publisher.publish([message])
  await clock.advance(options.publishTimeoutMs)
  expect(await publishing).toMatchObject([{ status: 'unavailable', failure: { code: 'PUBLISH_TIMEOUT' } }])
  expect(requests).toBeGreaterThan(3)
})
