import { expect, it, jest } from '@jest/globals'
import { firstOf, fromCloudEvents, fromNestJs } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { bench } from './arrange.ts'

it('accepts foreign messages under the contract from contractOf, once per identity', async () => {
  const parts = bench()
  const subject = parts.ingress({ contractOf: firstOf(fromCloudEvents(), fromNestJs()) })
  const event = { 'ce-type': 'order-placed', 'ce-source': '/shop', 'ce-id': '1' }
  const body = new TextEncoder().encode('{"id":"1"}')
  parts.put({ messageId: 'a', headers: event, body }, { messageId: 'b', headers: event, body })
  await subject.start()
  await parts.clock.advance(1)
  expect(subject.counts()).toMatchObject({ acked: 2 })
  expect(await parts.rows()).toHaveLength(1)
  await subject.stop()
})

it('requeues a delivery when contractOf throws', async () => {
  const parts = bench()
  let isBroken = true
  const subject = parts.ingress({
    contractOf: () => {
      if (isBroken) throw new SyntaxError('a bug')
      return { contract: { name: 'order-placed', version: 1 } }
    },
    requeueBackoff: { initialDelayMs: 10, jitter: 'none' },
  })
  parts.put({ messageId: 'a', headers: {}, body: new TextEncoder().encode('{"id":"1"}') })
  await subject.start()
  await parts.clock.advance(1)
  expect(subject.counts()).toMatchObject({ discarded: 0 })
  isBroken = false
  await parts.clock.advance(1000)
  expect(subject.counts()).toMatchObject({ acked: 1, discarded: 0 })
  await subject.stop()
})

it('accepts messages sequentially per ordering key from contractOf', async () => {
  const parts = bench()
  const stored: string[] = []
  parts.before = async ([id = '']) => {
    if (id === 'first') await sleep(parts.clock, 100)
    stored.push(id)
  }
  const subject = parts.ingress({ contractOf: fromCloudEvents(), batch: { enabled: false } })
  const event = (id: string, key: string) => ({
    messageId: id,
    headers: { 'ce-type': 'order-placed', 'ce-source': '/shop', 'ce-id': id, 'ce-partitionkey': key },
  })
  parts.put(event('first', 'k'), event('second', 'k'), event('other', 'l'))
  await subject.start()
  await parts.clock.advance(1000)
  expect(stored).toEqual(['other', 'first', 'second'])
  await subject.stop()
})

it('does not pass an oversized body to contractOf', async () => {
  const parts = bench()
  const contractOf = jest.fn(fromCloudEvents())
  const subject = parts.ingress({ contractOf, maxMessageBytes: 5 })
  parts.put({ messageId: 'a', headers: {} })
  await subject.start()
  await parts.clock.advance(1)
  expect([contractOf.mock.calls, subject.counts().discarded]).toEqual([[], 1])
  await subject.stop()
})
