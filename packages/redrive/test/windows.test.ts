import { expect, it } from '@jest/globals'
import { systemClock, type Clock } from '@litebus/core'
import type { Subscription, TransportConsumer } from '@litebus/core/adapter'
import { useVirtualTime } from '../../../integration-tests/support/time/virtual-time.ts'
import { brokerPlace } from '../src/index.ts'
import { approval, bench, source } from './arrange.ts'

useVirtualTime()

const fast = { approval: approval(), watchMs: 0, ratePerSecond: 1e6 }
const maxHoldMs = 1_200_000
const approvalLasts = approval().expiresAt.getTime()

/**
 * A place with a window of three dead letters. `onRead` is called with the number of each read before it begins. If it
 * returns `revoked`, all deliveries of that read are revoked; if `stalled`, only the first one arrives.
 */
function windowed(onRead: (reading: number) => unknown = () => undefined, clock: Clock = systemClock) {
  const parts = bench()
  const { transport } = parts
  let readings = 0
  let latest: Subscription | undefined
  const scanner: TransportConsumer = {
    async subscribe(request, take) {
      readings += 1
      const fault = await onRead(readings)
      let came = 0
      latest = await transport.consumer.subscribe(request, (delivery) => {
        came += 1
        if (fault !== 'stalled' || came === 1) take(delivery)
        if (fault === 'revoked') request.onRevoked?.()
      })
      return latest
    },
  }
  const capabilitiesOf = (name: string) => ({ ...transport.capabilitiesOf(name), maxHoldMs })
  /** As on Kafka: deliveries are revoked, and are not redelivered without a new subscription. */
  const loseConnection = () => latest?.stop({ budgetMs: 0 })
  const options = { source, principal: 'operator', quietMs: 20, maxHeldBytes: 150, clock }
  const places = [brokerPlace({ transport: { ...transport, scanner, capabilitiesOf }, ...options })]
  return { ...parts, places, tool: parts.redrive({ places }), readings: () => readings, loseConnection }
}

it('reads a place again for each window, which several groups share', async () => {
  const { park, tool, ready, readings } = windowed()
  for (let round = 0; round < 4; round += 1)
    for (const code of ['A', 'B']) await park(1, { 'msg.failure-code': code })
  const { groups } = await tool.execute(await tool.plan(), fast)
  expect(groups).toMatchObject([{ moved: 4 }, { moved: 4 }])
  // The plan, the first window with two of A, then three letters each.
  expect([ready('orders'), ready(source), readings()]).toEqual([8, 0, 4])
})

it('moves identical dead letters, and those larger than the window', async () => {
  const { transport, tool, ready } = windowed()
  const twin = { destination: source, messageId: 'a', body: Buffer.alloc(200), headers: {} }
  await transport.publisher.publish([twin, twin, twin])
  await tool.execute(await tool.plan({ target: 'orders' }), fast)
  expect([ready('orders'), ready(source)]).toEqual([3, 0])
})

it('continues without a dead letter that another consumer took between two windows', async () => {
  const { park, tool, transport, ready } = windowed(async (reading) => {
    if (reading === 3) await transport.consumer.subscribe({ source, maxInFlight: 1 }, () => undefined)
  })
  await park(6)
  const { groups } = await tool.execute(await tool.plan(), fast)
  expect(groups).toMatchObject([{ moved: 5, kept: { LETTER_GONE: 1 } }])
  expect(ready('orders')).toBe(5)
  await transport.close()
})

it('checks the guard after a window was read, not before', async () => {
  const { park, redrive, places, ready, readings } = windowed()
  await park(6)
  const clock = { ...systemClock, now: () => (readings() < 3 ? systemClock.now() : approvalLasts + 1) }
  const tool = redrive({ places, clock })
  await expect(tool.execute(await tool.plan(), fast)).rejects.toThrow('approval')
  expect([ready('orders'), ready(source)]).toEqual([3, 3])
})

it('stops a group whose letter comes back in a later window', async () => {
  const { park, tool, transport } = windowed(async (reading) => {
    const back = {
      destination: source,
      messageId: first,
      body: Buffer.from('{}'),
      headers: { 'msg.redrive-id': 'r' },
    }
    if (reading === 3) await transport.publisher.publish([back])
  })
  const [first = ''] = await park(12)
  const { groups } = await tool.execute(await tool.plan({ redriveId: 'r' }), fast)
  expect(groups).toMatchObject([{ moved: 6, failedAgain: 1 }])
})

/** Time advances only during waits; `onWait` runs before each wait ends. */
function waitedClock(onWait: () => unknown): Clock {
  let nowMs = 0
  return {
    ...systemClock,
    monotonic: () => nowMs,
    schedule: (delayMs, run) =>
      systemClock.schedule(0, () => {
        nowMs += delayMs / 2
        void Promise.resolve(onWait()).then(() => {
          nowMs += delayMs / 2
          run()
        })
      }),
  }
}

it('stops waiting for a letter that is gone, although new ones keep coming', async () => {
  const most = 100
  let came = 0
  const clock = waitedClock(async () => {
    if (readings() < 3 || came === most) return
    came += 1
    await park(1)
  })
  const { park, tool, transport, readings } = windowed(async (reading) => {
    if (reading === 3) await transport.consumer.subscribe({ source, maxInFlight: 1 }, () => undefined)
  }, clock)
  await park(6)
  const { groups } = await tool.execute(await tool.plan(), fast)
  expect(groups).toMatchObject([{ moved: 5, kept: { LETTER_GONE: 1 } }])
  expect(came).toBeLessThan(most)
  await transport.close()
})

it('rereads a window whose deliveries were revoked and not redelivered, as on Kafka', async () => {
  const { park, tool, ready } = windowed((reading) => (reading === 3 ? 'revoked' : undefined))
  await park(6)
  const { groups } = await tool.execute(await tool.plan(), fast)
  expect(groups).toMatchObject([{ moved: 6 }])
  expect([ready('orders'), ready(source)]).toEqual([6, 0])
})

it('skips missing dead letters in batches, not one by one', async () => {
  const { park, tool, transport } = windowed(async (reading) => {
    if (reading === 3) await transport.consumer.subscribe({ source, maxInFlight: 20 }, () => undefined)
  })
  await park(25)
  const gone = new Set<number | undefined>()
  const { groups } = await tool.execute(await tool.plan(), {
    ...fast,
    stages: [],
    onProgress: ({ kept }) => gone.add(kept['LETTER_GONE']),
  })
  expect(groups).toMatchObject([{ moved: 5 }])
  expect([...gone]).toEqual([undefined, 20])
  await transport.close()
})

it('reads a window again that a stall of the broker has cut short', async () => {
  const { park, tool, ready } = windowed((reading) => (reading === 3 ? 'stalled' : undefined))
  await park(9)
  const { groups } = await tool.execute(await tool.plan(), fast)
  expect(groups.map(({ moved, kept }) => [moved, kept])).toEqual([[9, {}]])
  expect([ready('orders'), ready(source)]).toEqual([9, 0])
})

it('stops without reporting dead letters as gone if every read loses its connection', async () => {
  const { park, tool, ready } = windowed((reading) => (reading >= 3 ? 'revoked' : undefined))
  await park(6)
  const { groups } = await tool.execute(await tool.plan(), fast)
  expect(groups.map(({ moved, kept }) => [moved, kept])).toEqual([[3, { LETTER_UNREAD: 1 }]])
  expect(groups[0]?.stoppedBecause).toContain('resume this redrive')
  expect(ready(source)).toBe(3)
})

it('restarts the hold limit for each window', async () => {
  // A window takes most of it.
  const clock = {
    ...systemClock,
    monotonic: () => systemClock.monotonic() + (ready('orders') * maxHoldMs) / 4,
  }
  const { park, tool, ready } = windowed(undefined, clock)
  await park(9)
  const { groups } = await tool.execute(await tool.plan(), fast)
  expect(groups.map(({ moved, kept }) => [moved, kept])).toEqual([[9, {}]])
})

it('reads again for a purge that has lost its connection, and not for each window', async () => {
  const { park, redrive, places, audit, ready, readings, loseConnection } = windowed()
  await park(250)
  const append: typeof audit.append = async (records) => {
    if (records[0]?.step === 'settled' && readings() === 2) await loseConnection()
    await audit.append(records)
  }
  const tool = redrive({ places, audit: { ...audit, append } })
  expect(await tool.purge(await tool.plan({ forPurge: true }), { approval: approval() })).toBe(250)
  expect([ready(source), readings()]).toEqual([0, 3])
})
