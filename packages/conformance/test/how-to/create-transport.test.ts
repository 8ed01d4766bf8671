import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import {
  createTransport,
  plainQueue,
  publishFailures,
  whenAborted,
  type SimpleBroker,
} from '@litebus/core/adapter'

const { cancelled, connectionLost, orderHeld, timeout } = publishFailures
const held = { status: 'unavailable', failure: orderHeld }
const never = (): Promise<never> => new Promise(() => undefined)

function publishTwo(send: SimpleBroker['send']) {
  const clock = manualClock()
  const caller = new AbortController()
  const { publisher } = createTransport({
    system: 'test',
    clock,
    capabilitiesOf: () => plainQueue,
    carriedBytes: () => 0,
    send,
    subscribe: never,
    probe: never,
  })
  const messages = ['a', 'b'].map((messageId) => ({
    destination: 'q',
    messageId,
    orderingKey: 'k',
    body: new Uint8Array(),
    headers: {},
  }))
  return { clock, caller, outcomes: publisher.publish(messages, { signal: caller.signal }) }
}

it('times out a send that never returns', async () => {
  const { clock, outcomes } = publishTwo(never)
  await clock.advance(30_000)
  expect(await outcomes).toEqual([{ status: 'ambiguous', failure: timeout }, held])
})

it('cancels a send that ignores its signal', async () => {
  const { caller, outcomes } = publishTwo(never)
  caller.abort()
  expect(await outcomes).toEqual([{ status: 'ambiguous', failure: cancelled }, held])
})

it('keeps the outcome of a send that reacts to its signal', async () => {
  const notSent = { status: 'unavailable', failure: cancelled } as const
  const { caller, outcomes } = publishTwo((_, signal) =>
    signal === undefined ? never() : whenAborted(signal).then(() => notSent),
  )
  caller.abort()
  expect(await outcomes).toEqual([notSent, held])
})

it('reports a send that throws as ambiguous', async () => {
  const { outcomes } = publishTwo(() => {
    throw new Error('broken')
  })
  expect(await outcomes).toEqual([{ status: 'ambiguous', failure: connectionLost }, held])
})
