import { expect, it } from '@jest/globals'
import { holdMessage } from '../src/held-message.ts'

it.each([
  ['dead', 'orders'],
  ['https://sqs.eu-west-1.amazonaws.com/123456789012/dead', undefined],
])('a message that SQS moved to %s has the origin %s', (source, origin) => {
  const Attributes = { DeadLetterQueueSourceArn: 'arn:aws:sqs:eu-west-1:123456789012:orders' }
  const { facts } = holdMessage({ Body: '{}', Attributes }, { source, nowMs: 0, hiddenMs: 1 })
  expect(facts.message.headers['DeadLetterSource']).toBe(origin)
})
