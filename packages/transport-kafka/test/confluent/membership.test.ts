import { AsyncLocalStorage } from 'node:async_hooks'
import { EventEmitter } from 'node:events'
import { describe, expect, it } from '@jest/globals'
import { manualClock, type ManualClock } from '@litebus/conformance'
import { silentLogger } from '@litebus/core'
import type { ConfluentBatchPayload, ConfluentConsumer } from '../../src/confluent/client-shape.ts'
import { joinGroup, type ConsumerListeners } from '../../src/confluent/membership.ts'
import type { FetchedBatch, KafkaMembership } from '../../src/driver.ts'

const assign = { code: -175 }
const revoke = { code: -174 }

interface Arranged {
  readonly clock: ManualClock
  /** What happened, in order. */
  readonly log: string[]
  readonly batches: FetchedBatch[]
  readonly membership: KafkaMembership
  readonly listeners: ConsumerListeners
  /** The commit during a rebalance stays pending until this settles. */
  committing: Promise<void>
  /** The client hands over records. */
  readonly bring: (offsets: readonly string[], isStale?: boolean) => Promise<void>
  readonly rebalance: (kind: { readonly code: number }, ...partitions: number[]) => Promise<void>
}

async function arrange(
  protocol: 'EAGER' | 'COOPERATIVE' = 'EAGER',
  changed: Partial<ConfluentConsumer> = {},
): Promise<Arranged> {
  const clock = manualClock()
  const log: string[] = []
  const batches: FetchedBatch[] = []
  let listeners: ConsumerListeners | undefined
  let eachBatch: (payload: ConfluentBatchPayload) => Promise<void> = () => Promise.resolve()
  const say =
    (name: string) =>
    (...values: readonly unknown[]): Promise<void> => {
      log.push([name, ...values.map((value) => JSON.stringify(value))].join(' '))
      return Promise.resolve()
    }
  const consumer: ConfluentConsumer = {
    connect: say('connect'),
    disconnect: say('disconnect'),
    subscribe: say('subscribe'),
    run(config) {
      eachBatch = config.eachBatch as typeof eachBatch
      return Promise.resolve()
    },
    commitOffsets: say('commit'),
    committed: (partitions) =>
      Promise.resolve(partitions.map((one) => ({ ...one, offset: one.partition === 0 ? '7' : '-1001' }))),
    rebalanceProtocol: () => protocol,
    seek: ({ partition, offset }) => void log.push(`seek ${String(partition)} ${offset}`),
    pause: say('pause'),
    resume: say('resume'),
    ...changed,
  }
  const arranged = { committing: Promise.resolve() }
  const membership = await joinGroup({
    request: { group: 'g', topic: 't' },
    joining: { clock, limitMs: 60_000 },
    commitTimeoutMs: 5000,
    inThread: (work) => work(),
    logger: silentLogger,
    makeConsumer(given) {
      listeners = given
      return consumer
    },
    events: {
      onAssigned: (partitions) => log.push(`assigned ${partitions.join(' ')}`),
      async onRebalancing() {
        log.push('rebalancing')
        await arranged.committing
        log.push('committed')
      },
      onRecords(batch) {
        batches.push(batch)
        return Promise.resolve()
      },
      onAnswer: () => log.push('answer'),
      onEmptyRange: ({ from, to }) => log.push(`empty ${String(from)} to ${String(to)}`),
      onConnectionLost: () => log.push('lost'),
      onEnded: (error) => log.push(`ended ${String(error)}`),
    },
  })
  if (listeners === undefined) throw new Error('expected a consumer to be made')
  const { onRebalance } = listeners
  log.length = 0
  return Object.assign(arranged, {
    clock,
    log,
    batches,
    membership,
    listeners,
    bring: (offsets: readonly string[], isStale = false) =>
      eachBatch({
        isStale: () => isStale,
        resolveOffset: (offset) => void log.push(`resolved ${offset}`),
        batch: {
          topic: 't',
          partition: 0,
          highWatermark: '20',
          messages: offsets.map((offset) => ({ offset, value: null, timestamp: '', headers: {} })),
          lastOffset: () => offsets.at(-1) ?? '',
        },
      }),
    rebalance: (kind: { readonly code: number }, ...partitions: number[]) =>
      onRebalance(kind, [
        ...partitions.map((partition) => ({ topic: 't', partition })),
        { topic: 'other', partition: 0 },
      ]),
  })
}

describe("a member of a group over Confluent's client", () => {
  it('delays a rebalance until finished offsets are committed', async () => {
    const arranged = await arrange()
    const { log, rebalance } = arranged
    await rebalance(assign, 0, 1)
    const { promise, resolve } = Promise.withResolvers<undefined>()
    arranged.committing = promise
    log.length = 0
    const revoked = rebalance(revoke, 0, 1).then(() => log.push('revoked'))
    await Promise.resolve()
    expect(log).toEqual(['rebalancing'])
    resolve(undefined)
    await revoked
    expect(log).toEqual(['rebalancing', 'committed', 'revoked'])
  })

  it('delays a rebalance only until its timeout', async () => {
    const arranged = await arrange()
    const { clock, log, rebalance } = arranged
    arranged.committing = new Promise(() => undefined)
    const revoked = rebalance(revoke, 0)
    await clock.advance(5000)
    await revoked
    expect(log).toEqual(['rebalancing'])
  })

  it('reports only the partitions of the latest assignment', async () => {
    const { log, rebalance } = await arrange()
    await rebalance(assign, 0, 1)
    await rebalance(revoke, 0, 1)
    await rebalance(assign, 2)
    expect(log.filter((line) => line.startsWith('assigned'))).toEqual(['assigned 0 1', 'assigned 2'])
  })

  it('resumes retained and new partitions from the committed offsets after a cooperative rebalance', async () => {
    const { log, rebalance } = await arrange('COOPERATIVE')
    await rebalance(assign, 0, 1, 2)
    log.length = 0
    await rebalance(revoke, 2)
    expect(log).toEqual(['rebalancing', 'committed', 'seek 0 7', 'seek 1 -2', 'assigned 0 1'])
    log.length = 0
    await rebalance(assign, 3)
    expect(log).toEqual(['rebalancing', 'committed', 'seek 0 7', 'seek 1 -2', 'assigned 0 1 3'])
  })

  it('ends if it cannot read the committed offsets of retained partitions after a cooperative rebalance', async () => {
    const committed = () => Promise.reject(new Error('timed out'))
    const { log, rebalance } = await arrange('COOPERATIVE', { committed })
    await rebalance(assign, 0, 1)
    log.length = 0
    await rebalance(revoke, 1)
    expect(log).toEqual(['rebalancing', 'committed', 'disconnect', 'ended Error: timed out'])
  })

  it('resolves the offsets of a batch before handling it, so that a pause does not refetch it', async () => {
    const { batches, bring, log } = await arrange()
    await bring(['4', '5'])
    expect(log).toEqual(['resolved 5'])
    expect(batches).toMatchObject([{ partition: 0, askedFor: undefined, first: 4n, next: 6n, end: 20n }])
    expect(batches[0]?.records.map(({ offset, timestampMs }) => [offset, timestampMs])).toEqual([
      [4n, undefined],
      [5n, undefined],
    ])
    await bring(['6'], true)
    expect([log, batches.length]).toEqual([['resolved 5'], 1])
  })

  it('resumes only partitions that it paused and still owns', async () => {
    const { log, membership, rebalance } = await arrange()
    await rebalance(assign, 0, 1)
    membership.pause([0, 1])
    log.length = 0
    membership.resume([0, 2])
    membership.resume([0])
    expect(log).toEqual(['resume [{"topic":"t","partitions":[0]}]'])
    await rebalance(assign, 0)
    log.length = 0
    membership.resume([1])
    expect(log).toEqual([])
  })

  it('reports the end of a partition as empty only after its last record and its deleted offsets', async () => {
    let lowOffset = 0
    const native = Object.assign(new EventEmitter(), { getWatermarkOffsets: () => ({ lowOffset }) })
    const { log } = await arrange('EAGER', { _getInternalClient: () => native } as object)
    const emit = (event: string, offset: number) => native.emit(event, { topic: 't', partition: 0, offset })
    emit('data', 4)
    emit('partition.eof', 5)
    emit('data', 2)
    emit('partition.eof', 6)
    lowOffset = 9
    emit('partition.eof', 10)
    lowOffset = -1001
    emit('partition.eof', 11)
    expect(log).toEqual(['empty 5 to 6', 'empty 9 to 10'])
  })

  it('drops a commit that has not begun before a rebalance', async () => {
    const answer = Promise.withResolvers<undefined>()
    const { membership, rebalance } = await arrange('EAGER', { commitOffsets: () => answer.promise })
    const commits = Promise.allSettled([membership.commit([]), membership.commit([])])
    await rebalance(revoke, 0)
    answer.resolve(undefined)
    expect(await commits).toMatchObject([{ status: 'fulfilled' }, { status: 'rejected' }])
  })

  it('repeats the latest offsets after a failed commit, and ends if a permission is missing', async () => {
    const native = new EventEmitter()
    const { clock, log, membership } = await arrange('EAGER', { _getInternalClient: () => native } as object)
    for (const offset of [1n, 2n]) await membership.commit([{ partition: 0, offset, metadata: '' }])
    const [, latest] = log.splice(0)
    for (const message of ['Local: Timed out', 'Broker: Topic authorization failed']) {
      native.emit('offset.commit', { message })
      await clock.advance(60_000)
    }
    expect(log).toEqual([latest, 'disconnect', 'ended Error: Broker: Topic authorization failed'])
  })

  describe('whose commits the client may have retried out of order', () => {
    const point = (partition: number, offset: bigint, metadata = '') => ({ partition, offset, metadata })
    const sent = (...points: ReturnType<typeof point>[]) =>
      `commit ${JSON.stringify(points.map((one) => ({ ...one, topic: 't', offset: String(one.offset) })))}`

    async function withCommits(...points: ReturnType<typeof point>[]) {
      const native = new EventEmitter()
      const arranged = await arrange('EAGER', { _getInternalClient: () => native } as object)
      for (const one of points) await arranged.membership.commit([one])
      arranged.log.length = 0
      return Object.assign(arranged, { answer: () => native.emit('offset.commit', undefined) })
    }

    it('commits the latest offset and metadata of each partition once more, after all answers', async () => {
      const { answer, clock, log } = await withCommits(point(0, 1n, 'a'), point(0, 1n, 'b'), point(1, 5n))
      answer()
      answer()
      await clock.advance(60_000)
      expect(log).toEqual([])
      answer()
      await clock.advance(60_000)
      answer()
      await clock.advance(60_000)
      expect(log).toEqual([sent(point(0, 1n, 'b'), point(1, 5n))])
    })

    it('repeats nothing if each commit was answered before the next', async () => {
      const { answer, clock, log, membership } = await withCommits(point(0, 1n))
      answer()
      await membership.commit([point(1, 2n)])
      answer()
      await clock.advance(60_000)
      await membership.leave()
      expect(log).toEqual([sent(point(1, 2n)), 'disconnect'])
    })

    it('repeats the offset of a quiet partition with the commits of a busy one', async () => {
      const { log, membership } = await withCommits(point(0, 1n), point(0, 2n))
      await membership.commit([point(1, 9n)])
      expect(log).toEqual([sent(point(0, 2n), point(1, 9n))])
    })

    it.each(['leaves', 'loses its partitions'])('commits last when it %s', async (end) => {
      const { answer, clock, log, membership, rebalance } = await withCommits(point(0, 1n), point(0, 2n))
      const ended = end === 'leaves' ? membership.leave() : rebalance(revoke, 0)
      answer()
      await clock.advance(1)
      expect(log).not.toContain(sent(point(0, 2n)))
      answer()
      await ended
      expect(log.slice(end === 'leaves' ? 0 : 2).slice(0, 1)).toEqual([sent(point(0, 2n))])
    })

    it('leaves although an answer never comes', async () => {
      const { clock, log, membership } = await withCommits(point(0, 1n), point(0, 2n))
      await Promise.all([membership.leave(), clock.advance(1000)])
      expect(log).toEqual([sent(point(0, 2n)), 'disconnect'])
    })
  })

  it('disconnects outside the async context in which the client holds its lock', async () => {
    const lock = new AsyncLocalStorage<'held'>()
    const seen: unknown[] = []
    const { membership } = await arrange('EAGER', {
      disconnect: () => Promise.resolve(void seen.push(lock.getStore())),
    })
    await lock.run('held', () => membership.leave())
    expect(seen).toEqual([undefined])
  })

  it('disconnects and reports a fatal client error once', async () => {
    const { listeners, log, rebalance, bring } = await arrange()
    listeners.onError('broker transport failure')
    expect(log).toEqual([])
    listeners.onError('Local: Fatal error: the instance was fenced')
    listeners.onError('Local: Fatal error: the instance was fenced')
    expect(log).toEqual(['disconnect', 'ended Error: Local: Fatal error: the instance was fenced'])
    await rebalance(revoke, 0)
    await bring(['1'])
    expect(log).toHaveLength(2)
  })
})

it('disconnects a consumer that could not join', async () => {
  let disconnects = 0
  const joining = arrange('EAGER', {
    subscribe: () => Promise.reject(new Error('not now')),
    disconnect() {
      disconnects += 1
      return Promise.resolve()
    },
  })
  await expect(joining).rejects.toThrow('not now')
  expect(disconnects).toBe(1)
})
