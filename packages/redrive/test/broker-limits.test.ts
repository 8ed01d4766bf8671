import { expect, it } from '@jest/globals'
import { silentLogger, systemClock, type Transport } from '@litebus/core'
import type { TransportCapabilities } from '@litebus/core/adapter'
import { useVirtualTime } from '../../../integration-tests/support/time/virtual-time.ts'
import { brokerPlace, type DeadLetterPlace } from '../src/index.ts'
import { approval, bench, source } from './arrange.ts'

useVirtualTime()

function withCapabilities(transport: Transport, over: Partial<TransportCapabilities>): Transport {
  return { ...transport, capabilitiesOf: (name) => ({ ...transport.capabilitiesOf(name), ...over }) }
}

it('stops a redrive before the broker revokes its held deliveries', async () => {
  const { park, redrive, ready, transport } = bench()
  await park(5)
  const clock = { ...systemClock, monotonic: () => systemClock.monotonic() + ready('orders') * 600_000 }
  const limited = withCapabilities(transport, { maxHoldMs: 600_000 })
  const tool = redrive({
    places: [brokerPlace({ transport: limited, source, principal: 'operator', quietMs: 20, clock })],
  })
  const { groups } = await tool.execute(await tool.plan(), { approval: approval(), watchMs: 0 })
  expect(groups[0]?.stoppedBecause).toContain('as long as the broker allows')
  expect([ready('orders'), ready(source)]).toEqual([1, 4])
})

it('warns of letters that a log deletes soon', async () => {
  const { park, redrive, transport } = bench()
  for (const days of [1, 6.5, 6.9])
    await park(1, { 'msg.last-failure-at': new Date(Date.now() - days * 86_400_000).toISOString() })
  const log = withCapabilities(transport, { perMessageAck: false })
  const { notes } = await redrive({ places: [brokerPlace({ transport: log, source, quietMs: 20 })] }).plan()
  expect(notes).toEqual([expect.stringContaining('2 letters are near the retention')])
})

it.each([
  [{ retentionMs: 96 * 3_600_000 }, {}, 1],
  [{}, { retentionMs: 96 * 3_600_000 }, 1],
  [{}, {}, 0],
])(
  'warns of expiring dead letters in a queue with the capabilities %j and the options %j',
  async (capabilities, options, count) => {
    const { park, redrive, transport } = bench()
    await park(1, { 'msg.last-failure-at': new Date(Date.now() - 7 * 86_400_000).toISOString() })
    const place = brokerPlace({
      transport: withCapabilities(transport, capabilities),
      source,
      quietMs: 20,
      ...options,
    })
    const { notes } = await redrive({ places: [place] }).plan()
    expect(notes.filter((note) => note.includes('near the retention'))).toHaveLength(count)
  },
)

it('notes that a plan for a partitioned entity may be incomplete', async () => {
  const { redrive, transport } = bench()
  const browser = { browse: () => Promise.resolve([]) }
  const place = brokerPlace({
    transport: { ...withCapabilities(transport, { browseMaySkip: true }), browser },
    source,
  })
  expect((await redrive({ places: [place] }).plan()).notes).toEqual([
    expect.stringContaining('may miss dead letters'),
  ])
})

it('warns of headers that become text on a transport that keeps no types', async () => {
  const { park, redrive, transport } = bench()
  await park(1)
  const subscribe: Transport['consumer']['subscribe'] = (request, take) =>
    transport.consumer.subscribe(request, (delivery) => {
      take({
        ...delivery,
        message: { ...delivery.message, headers: { ...delivery.message.headers, count: 7 } },
      })
    })
  const place = brokerPlace({ transport: { ...transport, consumer: { subscribe } }, source, quietMs: 20 })
  const { notes } = await redrive({ places: [place] }).plan()
  expect(notes).toContainEqual(expect.stringContaining('1 letter has headers that are numbers'))
})

it('says when a search did not reach the end of a place', async () => {
  const { park, redrive, transport } = bench()
  const ids = await park(3)
  const place = brokerPlace({ transport, source, quietMs: 20 })
  const short: DeadLetterPlace = { ...place, open: (_, options) => place.open(2, options) }
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (line: string) => void warnings.push(line) }
  expect(await redrive({ places: [short], logger }).list({ messageIds: ids.slice(2) })).toEqual([])
  expect(warnings).toEqual([expect.stringContaining('only the first 2 letters')])
})

const queueUrl = 'https://sqs.eu-west-1.amazonaws.com/123456789012/orders-dead'

it.each([
  ['orders-dead', queueUrl, true],
  [queueUrl, 'orders-dead', true],
  [queueUrl, 'https://eu-west-1.queue.amazonaws.com:443/123456789012/orders%2Ddead/?a=b', true],
  [queueUrl, queueUrl.replace('123456789012', '210987654321'), false],
  [queueUrl, 'orders', false],
  ['orders-dead', queueUrl.replace('orders-dead', 'orders'), false],
])('detects for the place %s whether %s is another spelling of it', async (name, target, isSame) => {
  const browser = { browse: () => Promise.resolve([]) }
  const place = brokerPlace({ transport: { ...bench().transport, browser }, source: name })
  const open = await place.open(1, { onlyLooks: true })
  expect(open.isItself(target)).toBe(isSame)
})

it('does not publish the empty body of a dead letter that only refers to its record', async () => {
  const { redrive, ready, transport } = bench()
  const headers = { 'msg.origin-destination': 'orders', 'litebus-dead-letter-reference': 'orders-0-7' }
  await transport.publisher.publish([
    { destination: source, messageId: 'a', body: new Uint8Array(), headers },
  ])
  const tool = redrive()
  const plan = await tool.plan()
  expect(plan).toMatchObject({
    count: 0,
    refused: [
      { letter: { reference: 'orders-0-7' }, reason: expect.stringContaining('orders-0-7') as unknown },
    ],
  })
  expect(await tool.purge(await tool.plan({ forPurge: true }), { approval: approval() })).toBe(1)
  expect(ready('orders')).toBe(0)
})

it('gives advice if messages that fail again would be beyond the read limit', async () => {
  const { park, redrive, ready } = bench()
  await park(120)
  const tool = redrive()
  const pace = { approval: approval(), watchMs: 0, ratePerSecond: 1e6 }
  const { groups } = await tool.execute(await tool.plan({ limit: 5 }), pace)
  expect(groups).toMatchObject([
    { moved: 1, stoppedBecause: expect.stringMatching(/raise the limit.*`stages: \[\]`/) as unknown },
  ])
  await tool.execute(await tool.plan({ limit: 5 }), { ...pace, stages: [] })
  expect(ready('orders')).toBe(6)
})
