import { describe, expect, it } from '@jest/globals'
import { isLiteBusError, TopologyMismatchError } from '@litebus/core'
import { manualClock } from '@litebus/conformance'
import { sleep } from '@litebus/core/adapter'
import { startKafkaSubscription } from '../src/consuming/subscription.ts'
import { resolveKafkaOptions } from '../src/options.ts'
import { arrangeSubscription as arrange } from './support/arrange-subscription.ts'
import { fakeKafka, plainMetadata } from './support/fake-kafka.ts'

const minute = 60_000

describe('a Kafka subscription', () => {
  it('blocks a partition in order during a ten-minute return delay, while the other partition continues', async () => {
    const { kafka, clock, ids, nth } = await arrange({ maxInFlight: 1 })
    await kafka.fetch(0, [0, 1])
    expect(await nth(0).returnToQueue({ delayMs: 10 * minute })).toBe('settled')
    await kafka.fetch(1, [0])
    await nth(1).accept()
    await clock.advance(10 * minute - 1)
    expect(ids()).toEqual(['0-0', '1-0'])
    await clock.advance(1)
    expect(ids()).toEqual(['0-0', '1-0', '0-0'])
    expect(nth(2).redelivered).toBe(true)
    await nth(2).accept()
    await clock.advance(1)
    expect(ids().at(-1)).toBe('0-1')
  })

  it('commits the attempt and first failure time, and restores them after a crash', async () => {
    const { kafka, clock, nth } = await arrange()
    const firstFailureAt = new Date(5000)
    await kafka.fetch(0, [0])
    const returned = nth(0).returnToQueue({ delayMs: 10 * minute, attempt: 3, firstFailureAt })
    await clock.advance(1)
    expect(await returned).toBe('settled')
    // The client loses its group membership during the delay, and a new session takes over.
    kafka.members[0]?.onEnded(new Error('crashed'))
    await clock.advance(minute)
    await kafka.fetch(0, [0])
    expect(nth(1)).toMatchObject({ redelivered: true, attempt: 3, firstFailureAt })
  })

  it('drops a return delay when the partition is revoked, and commits nothing for it afterwards', async () => {
    const { kafka, clock, subscription, ids, nth } = await arrange()
    await kafka.fetch(0, [0, 1])
    await nth(0).returnToQueue({ delayMs: minute })
    await kafka.members[0]?.onRebalancing()
    expect(subscription.state).toBe('recovering')
    const before = kafka.commits.length
    expect(await nth(1).accept()).toBe('revoked')
    await clock.advance(10 * minute)
    expect([ids(), kafka.commits.length]).toEqual([['0-0', '0-1'], before])
    kafka.assign(1)
    await clock.advance(1)
    expect(subscription.state).toBe('consuming')
    expect(kafka.calls.at(-1)).toBe('resume 1')
  })

  it('commits finished offsets before a rebalance revokes the partitions', async () => {
    const { kafka, nth } = await arrange({ commitIntervalMs: minute })
    await kafka.fetch(0, [0, 1, 2])
    void nth(0).accept()
    void nth(2).accept()
    await kafka.members[0]?.onRebalancing()
    expect(kafka.commits.at(-1)).toEqual([{ partition: 0, offset: 1n, metadata: plainMetadata }])
  })

  it('revokes in-flight deliveries when the connection is lost, and redelivers them when the broker responds', async () => {
    const { kafka, clock, states, ids, nth } = await arrange()
    await kafka.fetch(0, [0, 1])
    await nth(1).accept()
    kafka.members[0]?.onConnectionLost()
    expect(await nth(0).accept()).toBe('revoked')
    await clock.advance(minute)
    expect(ids()).toEqual(['0-0', '0-1'])
    kafka.members[0]?.onAnswer()
    await clock.advance(1)
    expect(ids()).toEqual(['0-0', '0-1', '0-0'])
    expect(states.slice(-2)).toEqual(['recovering', 'consuming'])
    const accepted = nth(2).accept()
    await clock.advance(1)
    expect(await accepted).toBe('settled')
    expect(kafka.committed.get(0)?.offset).toBe(2n)
  })

  it('rejoins after its client crashes', async () => {
    const { kafka, clock, subscription, states } = await arrange()
    kafka.members[0]?.onEnded(new Error('crashed'))
    await clock.advance(1)
    expect([kafka.members.length, subscription.state, states]).toEqual([
      2,
      'consuming',
      ['consuming', 'recovering', 'consuming'],
    ])
  })

  it('waits in a join for as long as the broker waits for its former member', async () => {
    const { kafka, clock, subscription } = await arrange({ sessionTimeoutMs: 2 * minute })
    const join = kafka.join.bind(kafka)
    let joins = 0
    Object.assign(kafka, {
      async join(...given: Parameters<typeof join>) {
        joins += 1
        await new Promise<void>((resolve) => clock.schedule(2 * minute, resolve))
        return join(...given)
      },
    })
    kafka.members.pop()?.onEnded(new Error('the broker is unreachable'))
    await clock.advance(2 * minute + 1000)
    expect([joins, subscription.state]).toEqual([1, 'consuming'])
  })

  it('keeps trying to join, one attempt at a time', async () => {
    const { kafka, clock, subscription } = await arrange()
    kafka.failingJoins = 3
    kafka.members[0]?.onEnded(new Error('crashed'))
    kafka.members[0]?.onEnded(new Error('crashed again'))
    await clock.advance(100)
    expect(subscription.state).toBe('recovering')
    await clock.advance(minute)
    expect([kafka.members.length, subscription.state]).toEqual([2, 'consuming'])
  })

  it('backs off before rejoining if consecutive sessions end quickly', async () => {
    const { kafka, clock } = await arrange()
    const end = async () => {
      kafka.members.pop()?.onEnded(new Error('crashed'))
      await clock.advance(1)
      return kafka.members.length
    }
    expect([await end(), await end()]).toEqual([1, 0])
    await clock.advance(minute)
    expect(kafka.members).toHaveLength(1)
  })

  it('fails when its client reports an unrecoverable error', async () => {
    const { kafka, subscription, failures } = await arrange()
    const error = new TopologyMismatchError('expected a codec, found none')
    kafka.members[0]?.onEnded(error)
    expect([subscription.state, failures]).toEqual(['failed', [error]])
  })

  it('does not commit past the first open record when the next offset is out of range', async () => {
    const { kafka, clock, subscription, failures, nth } = await arrange()
    await kafka.fetch(0, [0, 1, 2])
    await Promise.all([nth(1).accept(), nth(2).accept()])
    kafka.bounds.set(0, { first: 100n, end: 200n })
    await kafka.fetch(0, [100, 101])
    await kafka.fetch(0, [100, 101])
    await clock.advance(1)
    expect([subscription.state, kafka.committed.get(0)?.offset]).toEqual(['failed', 0n])
    expect(String(failures[0])).toMatch(/offset 0, .*found 100 to 200/u)
  })

  it('fails only after its topic has been missing for missingSourceGraceMs', async () => {
    const { kafka, clock, subscription, failures } = await arrange({ missingSourceGraceMs: minute })
    kafka.exists = false
    await clock.advance(minute)
    expect(subscription.state).toBe('consuming')
    await clock.advance(minute)
    expect(subscription.state).toBe('failed')
    expect(isLiteBusError(failures[0], 'TOPOLOGY_MISMATCH')).toBe(true)
    expect(kafka.members).toHaveLength(0)
  })

  it('detects a deleted topic even after a topic lookup hangs', async () => {
    const { kafka, clock, subscription } = await arrange({ missingSourceGraceMs: minute })
    kafka.isSilent = true
    await clock.advance(minute)
    kafka.isSilent = false
    kafka.exists = false
    await clock.advance(3 * minute)
    expect(subscription.state).toBe('failed')
  })

  it('requests its committed offsets again after a request hangs', async () => {
    const { kafka, clock, subscription } = await arrange()
    kafka.isSilent = true
    kafka.assign(1)
    await clock.advance(1)
    kafka.isSilent = false
    expect(subscription.state).toBe('recovering')
    await clock.advance(5 * minute)
    expect(subscription.state).toBe('consuming')
  })

  it('gives its client time to try another broker before it fails a start', async () => {
    const [kafka, clock] = [fakeKafka(), manualClock()]
    const options = resolveKafkaOptions({ brokers: 'fake:9092', clock })
    const describeTopic = (topic: string) =>
      sleep(clock, 2 * options.connectTimeoutMs).then(() => kafka.describeTopic(topic))
    const starting = startKafkaSubscription({
      options,
      driver: { ...kafka, describeTopic },
      group: 'group',
      request: { source: 'topic', maxInFlight: 1, prefetch: 1, scans: false },
      onDelivery: () => undefined,
    })
    await clock.advance(2 * options.connectTimeoutMs)
    expect((await starting).state).toBe('consuming')
  })

  it('commits again after a commit hangs', async () => {
    const { kafka, clock, nth } = await arrange()
    await kafka.fetch(0, [0])
    kafka.isSilent = true
    void nth(0).accept()
    await clock.advance(1)
    kafka.isSilent = false
    expect(kafka.committed.get(0)?.offset).toBe(0n)
    await clock.advance(2 * minute)
    expect(kafka.committed.get(0)?.offset).toBe(1n)
  })

  it('pauses a partition with a backlog without blocking the fetch, and resumes it later', async () => {
    const { kafka, clock, nth } = await arrange({ maxInFlight: 1, prefetch: 2, fetchMaxWaitMs: 250 })
    const fetched = kafka.fetch(0, [0, 1, 2])
    await clock.advance(250)
    await fetched
    expect(kafka.calls.at(-1)).toBe('pause 0')
    for (const index of [0, 1]) {
      void nth(index).accept()
      await clock.advance(1)
    }
    expect(kafka.calls.at(-1)).toBe('resume 0')
  })

  it('commits finished offsets and leaves the group on stop', async () => {
    const { kafka, clock, subscription, nth } = await arrange({ commitIntervalMs: minute })
    await kafka.fetch(1, [0, 1])
    void nth(0).accept()
    const stopping = subscription.stop({ budgetMs: 1000 })
    await clock.advance(1000)
    expect(await stopping).toEqual({ unsettled: 1 })
    expect([kafka.committed.get(1)?.offset, kafka.members.length]).toEqual([1n, 0])
    expect(await nth(1).accept()).toBe('revoked')
  })
})
