import { randomBytes } from 'node:crypto'
import { describe, expect, it } from '@jest/globals'
import { fixture, headersOf } from './fixture.ts'

const encryption = { currentKey: 'k', identityKey: 'k', keys: { k: randomBytes(32).toString('base64') } }

describe.each([{}, { encryption }])('a repeated delivery, with the options %#', (options) => {
  it.each([
    ['{"n":1,"a":{"x":[1,2],"y":"z"}}', '{ "a": {"y": "z", "x": [1, 2]},\n "n": 1 }', 0],
    ['{"n":1,"x":[1,2]}', '{"n":1,"x":[2,1]}', 1],
    ['{"n":1,"x":1}', '{"x":"1","n":1}', 1],
    ['{"n":1,"x":0.10000000000000000001}', '{"x":0.10000000000000000002,"n":1}', 1],
  ])('of %s as %s runs once, and makes %i dead letters', async (first, second, count) => {
    await using buses = fixture()
    await buses.start(['paid'], options)
    for (const body of [first, second])
      await buses.deliver(body, { messageId: 'a', headers: headersOf('paid') })
    expect(buses.handled).toEqual(['paid 1'])
    expect(await buses.deadLetters()).toHaveLength(count)
  })
})

it('a reader gets the routing key again when an unreadable delivery is redriven', async () => {
  await using buses = fixture()
  let isKnown = false
  await buses.start(['user.created'], {
    ingress: {
      contractOf: ({ routingKey = '' }) =>
        isKnown ? { contract: { name: routingKey, version: 1 } } : undefined,
    },
  })
  await buses.deliver('{"n":1}', { routingKey: 'user.created' })
  isKnown = true
  expect(await buses.storage.inbox.requeue({ states: ['parked'] })).toMatchObject({ requeued: 1 })
  await buses.clock.advance(5000)
  expect(buses.handled).toEqual(['user.created 1'])
})
