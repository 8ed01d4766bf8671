import { describe, expect, it } from '@jest/globals'
import { isLiteBusError, silentLogger } from '@litebus/core'
import { arrangeSubscription as arrange } from './support/arrange-subscription.ts'
import { plainMetadata } from './support/fake-kafka.ts'

describe('the log position of a Kafka subscription', () => {
  it('is committed when a new group starts, so that a record deleted unread is detected', async () => {
    const { kafka } = await arrange()
    expect(kafka.commits[0]).toEqual([
      { partition: 0, offset: 0n, metadata: plainMetadata },
      { partition: 1, offset: 0n, metadata: plainMetadata },
    ])
  })

  it('is restored by a seek when a fetch starts at another offset', async () => {
    const { kafka, ids } = await arrange()
    kafka.bounds.set(0, { first: 0n, end: 20n })
    await kafka.fetch(0, [5, 6])
    await kafka.fetch(0, [7])
    expect(ids()).toEqual([])
    expect(kafka.calls.filter((call) => call.startsWith('seek'))).toEqual(['seek 0 0', 'seek 0 0'])
    await kafka.fetch(0, [3, 4], 0)
    expect(ids()).toEqual(['0-3', '0-4'])
  })

  it('fails the subscription if it is out of range, and is committed again', async () => {
    const { kafka, subscription, failures, ids } = await arrange()
    kafka.bounds.set(0, { first: 5n, end: 20n })
    await kafka.fetch(0, [5, 6])
    await kafka.fetch(0, [5, 6])
    expect(isLiteBusError(failures[0], 'TOPOLOGY_MISMATCH')).toBe(true)
    expect([subscription.state, ids()]).toEqual(['failed', []])
    expect(kafka.commits.at(-1)).toEqual([{ partition: 0, offset: 0n, metadata: plainMetadata }])
    expect(await subscription.stop({ budgetMs: 0 })).toEqual({ unsettled: 0 })
  })

  it('moves to the earliest record with onOffsetOutOfRange earliest', async () => {
    const { kafka, clock, subscription, ids } = await arrange({ onOffsetOutOfRange: 'earliest' })
    kafka.bounds.set(0, { first: 5n, end: 20n })
    await kafka.fetch(0, [5, 6])
    await kafka.fetch(0, [5, 6])
    await clock.advance(1)
    await kafka.fetch(0, [5, 6])
    expect([subscription.state, ids()]).toEqual(['consuming', ['0-5', '0-6']])
  })

  it('is committed past offsets without records, such as control records, when no earlier record is open', async () => {
    const { kafka, clock, nth } = await arrange()
    await kafka.fetch(0, [0])
    void nth(0).accept()
    await clock.advance(1)
    await kafka.members[0]?.onRecords({
      partition: 0,
      askedFor: undefined,
      first: 1n,
      next: 4n,
      end: 4n,
      records: [],
    })
    await clock.advance(1)
    expect(kafka.committed.get(0)?.offset).toBe(4n)
  })

  it('is not advanced by an empty fetch that started at another offset', async () => {
    const { kafka, ids } = await arrange()
    kafka.bounds.set(0, { first: 0n, end: 20n })
    await kafka.members[0]?.onRecords({
      partition: 0,
      askedFor: undefined,
      first: 7n,
      next: 9n,
      end: 20n,
      records: [],
    })
    await kafka.fetch(0, [0, 1])
    expect(ids()).toEqual(['0-0', '0-1'])
  })

  it('skips a gap in the log only after several fetches have shown it', async () => {
    const { kafka, ids } = await arrange()
    kafka.bounds.set(0, { first: 0n, end: 20n })
    for (let times = 0; times < 4; times += 1) {
      expect(ids()).toEqual([])
      await kafka.members[0]?.onRecords({
        partition: 0,
        askedFor: undefined,
        first: 7n,
        next: 9n,
        end: 20n,
        records: [],
      })
      await kafka.fetch(0, [9, 10])
    }
    expect(ids()).toEqual(['0-9', '0-10'])
  })

  it.each([
    ['are left', true],
    ['went with it', false],
  ])('is reported as belonging to a recreated topic when the old offsets %s', async (_, areLeft) => {
    const lines: string[] = []
    const { kafka, clock, nth } = await arrange({
      logger: { ...silentLogger, error: (line) => lines.push(line) },
    })
    kafka.log = 'first'
    for (const partitions of [[0, 1], [0]]) {
      kafka.assign(...partitions)
      await clock.advance(1)
    }
    await kafka.fetch(0, [0])
    void nth(0).accept()
    await clock.advance(1)
    expect(lines).toEqual([])
    kafka.log = 'second'
    if (!areLeft) kafka.committed.clear()
    await clock.advance(10_000)
    expect(lines).toEqual([
      ...(areLeft ? ['a topic was deleted and recreated: it is read from its first record'] : []),
      expect.stringContaining('deleted and recreated while it was consumed'),
    ])
  })

  describe('that was committed for another topic id', () => {
    const resume = async (ids: string, cluster: string | undefined, end = 20n) => {
      const lines: string[] = []
      const keep = (line: string): unknown => lines.push(line)
      const arranged = await arrange({ logger: { ...silentLogger, warn: keep, error: keep } })
      const { kafka, clock } = arranged
      Object.assign(kafka, { log: 'copy', cluster })
      kafka.bounds.set(0, { first: 0n, end })
      const metadata = `{"litebus":1,"retries":[["5",3,0]],"formerUntil":"9",${ids}}`
      kafka.committed.set(0, { offset: 5n, metadata })
      kafka.assign(0)
      await clock.advance(1)
      return { ...arranged, lines, committed: kafka.committed.get(0) }
    }
    const moved = {
      offset: 5n,
      metadata: '{"litebus":1,"retries":[],"formerUntil":"0","log":"copy","cluster":"west"}',
    }

    it('is kept on another cluster, without the facts about the former offsets', async () => {
      expect(await resume('"log":"first","cluster":"east"', 'west')).toMatchObject({
        committed: moved,
        lines: [],
      })
    })

    it('is kept with a warning if the commit names no cluster', async () => {
      const lines = [expect.stringContaining('reset the offsets of the group')]
      expect(await resume('"log":"first"', 'west')).toMatchObject({ committed: moved, lines })
    })

    it.each([
      ['the cluster is the same', '"log":"first","cluster":"west"', 'west', 20n],
      ['the client reports no cluster', '"log":"first","cluster":"east"', undefined, 20n],
      ['it names no cluster and is out of range', '"log":"first"', 'west', 4n],
    ])('is reset if %s', async (_, ids, cluster, end) => {
      const lines = [expect.stringContaining('deleted and recreated')]
      expect(await resume(ids, cluster, end)).toMatchObject({ committed: { offset: 0n }, lines })
    })

    it('fails the subscription if it is out of range on another cluster', async () => {
      const { failures } = await resume('"log":"first","cluster":"east"', 'west', 4n)
      expect(failures).toMatchObject([{ code: 'TOPOLOGY_MISMATCH' }])
    })
  })

  it('is committed again for an idle partition, if its commit names no cluster', async () => {
    const { kafka, clock } = await arrange()
    kafka.log = 'first'
    kafka.committed.set(0, {
      offset: 0n,
      metadata: '{"litebus":1,"retries":[],"formerUntil":"0","log":"first"}',
    })
    kafka.assign(0)
    await clock.advance(1)
    expect(kafka.committed.get(0)?.metadata).toContain('"log":"first","cluster":"east"')
  })

  it('is reset for a recreated topic even if the topic id could not be read at assignment', async () => {
    const warnings: string[] = []
    const { kafka, clock, nth } = await arrange({
      logger: { ...silentLogger, warn: (line) => warnings.push(line) },
    })
    kafka.log = new Error('Connection timeout')
    kafka.assign(0, 1)
    await clock.advance(10_000)
    kafka.log = 'first'
    await kafka.fetch(0, [0])
    void nth(0).accept()
    await clock.advance(10_000)
    expect(kafka.committed.get(0)).toMatchObject({
      offset: 1n,
      metadata: expect.stringContaining('"first"') as unknown,
    })
    kafka.log = 'second'
    kafka.bounds.set(0, { first: 0n, end: 20n })
    await clock.advance(10_000)
    expect(kafka.committed.get(0)?.offset).toBe(0n)
    expect(warnings).toContainEqual(expect.stringContaining('the topic id could not be read'))
  })

  it('is reset to the first record for a recreated topic, while consuming or at the next assignment', async () => {
    const { kafka, clock, nth } = await arrange()
    kafka.log = 'first'
    kafka.assign(0, 1)
    await clock.advance(1)
    await kafka.fetch(0, [0, 1])
    void nth(0).accept()
    void nth(1).accept()
    await clock.advance(1)
    expect(kafka.committed.get(0)?.offset).toBe(2n)
    kafka.log = 'second'
    kafka.bounds.set(0, { first: 0n, end: 20n })
    await clock.advance(10_000)
    expect(kafka.calls.slice(-2)).toEqual(['seek 0 0', 'seek 1 0'])
    expect(kafka.committed.get(0)?.offset).toBe(0n)
    kafka.log = 'third'
    kafka.committed.set(0, {
      ...kafka.committed.get(0),
      offset: 5n,
      metadata: kafka.committed.get(0)?.metadata ?? '',
    })
    kafka.assign(0, 1)
    await clock.advance(1)
    expect(kafka.committed.get(0)?.offset).toBe(0n)
  })
})
