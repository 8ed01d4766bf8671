import { deepStrictEqual, ok } from 'node:assert/strict'
import type { StoredMessage } from '@litebus/core'
import type { NewMessage, Replay, ReplayFilter, ReplayStore } from '@litebus/core/adapter'
import { uuidV7 } from '@litebus/core/internal'
import { aMessage, at, deadLettered, leaseAll, messages, only, succeeded } from '../store/support.ts'
import { readAll, type OperationsCase, type OperationsFixture } from './operations-fixture.ts'

const event = { topic: 'stream:orders' }
const keyed = { ...event, orderingKey: 'k', tenantId: '😀' }
const ids = (list: readonly { readonly id: string }[]): string[] => list.map(({ id }) => id)

interface Scene extends OperationsFixture {
  readonly replays: ReplayStore
  /** Stores messages, completes all that are ready, and returns those. */
  readonly publish: (list?: readonly NewMessage[], group?: string) => Promise<StoredMessage[]>
  /** Begins a replay, and returns the function that advances it. */
  readonly begin: (filter?: ReplayFilter) => Promise<(limit?: number, maxPending?: number) => Promise<Replay>>
}

function sceneOf(fixture: OperationsFixture, replays: ReplayStore): Scene {
  const { outbox } = fixture
  return {
    ...fixture,
    replays,
    async publish(list = [], group = 'default') {
      if (list.length > 0) await outbox.append(list)
      const published: StoredMessage[] = []
      while (published.length < 1000) {
        const leased = await leaseAll(outbox, { group, maxPerKey: 3 })
        if (leased.length === 0) break
        await outbox.settle(succeeded(leased))
        published.push(...leased.map(({ message }) => message))
      }
      return published
    },
    async begin(filter = {}) {
      const id = uuidV7()
      await replays.begin({ id, actor: 'ada', reason: 'lost', filter })
      return async (limit = 100, maxPending = 100) => {
        const step = await replays.advance(id, { limit, maxPending })
        ok(step !== undefined)
        return step.replay
      }
    },
  }
}

const cases: Readonly<Record<string, (scene: Scene) => Promise<void>>> = {
  async 'queues messages unchanged, with the id of their latest replay'({ publish, begin }) {
    const headers = { topic: '"}', replayId: 'mine' }
    const contentOf = (message: StoredMessage): object => ({ ...message, body: [...message.body] })
    const first = await publish([aMessage(), aMessage({ ...keyed, headers, correlationId: 'c' })])
    for (let round = 0; round < 2; round += 1) {
      const advance = await begin({ contracts: ['orders.placed'] })
      const { id: replayId } = await advance()
      deepStrictEqual(
        (await publish()).map(contentOf),
        first.map((message) => ({ ...contentOf(message), replayId })),
      )
      ok((await advance()).isFinished)
    }
  },
  async 'selects by stream, contract and time, and commands only by contract'({
    publish,
    begin,
    replays,
    pass,
  }) {
    const early = only(await publish([aMessage(event)]))
    await pass(20)
    const other = only(await publish([aMessage({ topic: 'stream:orders-eu', contractName: 'other' })]))
    const command = only(
      await publish([aMessage({ topic: 'service:billing', contractName: 'bill', headers: event })]),
    )
    const expectations: [ReplayFilter, StoredMessage[]][] = [
      [{}, [early, other]],
      [{ streams: ['orders'] }, [early]],
      [{ streams: ['%', '"'] }, []],
      [{ contracts: ['bill', 'other'] }, [other, command]],
      [{ streams: ['orders'], contracts: ['bill'] }, []],
      [{ from: other.createdAt }, [other]],
      [{ before: other.createdAt }, [early]],
    ]
    for (const [filter, expected] of expectations) {
      deepStrictEqual((await replays.survey(filter)).retained?.count ?? 0, expected.length)
      await (
        await begin(filter)
      )()
      deepStrictEqual(ids(await publish()), ids(expected))
    }
  },
  async 'keeps key order: after the running message, and before the waiting ones'({
    publish,
    begin,
    outbox,
  }) {
    const group = 'service'
    const all = messages(22, () => ({ ...keyed, group }))
    await publish(all.slice(0, 20), group)
    await outbox.append(all.slice(20))
    const running = await leaseAll(outbox, { group, maxPerKey: 1 })
    await (
      await begin()
    )()
    deepStrictEqual(await leaseAll(outbox, { group }), [])
    await outbox.settle(succeeded(running))
    deepStrictEqual(ids(await publish([], group)), ids(all.toSpliced(20, 1)))
  },
  async 'waits for the relay, and queues each message once if two processes run it'({ publish, begin }) {
    const history = await publish(messages(5, () => keyed))
    const advance = await begin()
    await publish([aMessage(keyed)])
    await Promise.all([advance(2, 4), advance(2, 4), advance(2, 4)])
    deepStrictEqual(ids(await publish()), ids(history.slice(0, 4)))
    const { queued, pending, isFinished } = await advance()
    deepStrictEqual([queued, pending, isFinished], [5, 1, false])
    deepStrictEqual(ids(await publish()), ids(history.slice(4)))
    ok((await advance()).isFinished)
  },
  async 'reports what retention has deleted, which spares queued messages'({
    publish,
    begin,
    outbox,
    replays,
    pass,
  }) {
    const history = await publish(messages(3, () => event))
    const { createdAt } = at(history, 0)
    const advance = await begin({ streams: ['orders'] })
    await advance(1)
    await pass(20)
    await outbox.runRetention({ retentionMs: 1, dedupRetentionMs: 3_600_000 })
    ok(only(await publish()).body.length > 0)
    const { queued, deleted, isFinished } = await advance()
    deepStrictEqual([queued, deleted, isFinished], [1, 2, true])
    const times = { firstAt: createdAt, lastAt: createdAt }
    deepStrictEqual(await replays.survey({ streams: ['orders'] }), {
      retained: { count: 1, ...times },
      selected: [{ contractName: 'orders.placed', count: 1 }],
      deleted: { count: 2, ...times },
      recordedSince: createdAt,
    })
  },
  async 'does not wait for dead letters or the keys that they block'({ publish, begin, outbox }) {
    const history = await publish(messages(3, () => keyed))
    const advance = await begin()
    await advance()
    await outbox.settle([deadLettered(only(await leaseAll(outbox, { maxPerKey: 1 })))])
    const { blocked, isFinished } = await advance()
    deepStrictEqual([blocked, isFinished, await publish()], [3, true, []])
    deepStrictEqual((await (await begin())()).queued, 0)
    await outbox.requeue({ ids: ids(history) })
    deepStrictEqual(ids(await publish()), ids(history))
  },
  async 'with hasFullFilter, selects by receiver, id, key, tenant and age'({ publish, begin, replays }) {
    const command = (receiver: string) => aMessage({ topic: `service:${receiver}`, contractName: 'bill' })
    const all = [aMessage(keyed), aMessage(keyed), aMessage(event), command('b'), command('b-eu')]
    await publish(all)
    const newestOnly = [['orders.placed']]
    const expectations: [ReplayFilter, number[]][] = [
      [{ to: 'b' }, [0, 1, 2, 3]],
      [{ ids: ids(all.slice(2, 4)) }, [2, 3]],
      [{ orderingKeys: ['k'] }, [0, 1]],
      [{ tenants: [''] }, [2]],
      [{ newestOnly }, [1, 2]],
    ]
    for (const [filter, expected] of expectations) {
      deepStrictEqual((await replays.survey(filter)).retained?.count, expected.length)
      const advance = await begin(filter)
      await advance()
      deepStrictEqual(
        (await publish()).map(({ id, replayTo }) => [ids(all).indexOf(id), replayTo]).sort(),
        expected.map((index) => [index, filter.to]),
      )
    }
    const { omitted, keyedContracts } = await replays.survey({ orderingKeys: ['k'], newestOnly })
    deepStrictEqual(omitted, [{ contractName: 'orders.placed', isSuperseded: true, count: 1 }])
    deepStrictEqual(keyedContracts, ['orders.placed'])
  },
  async 'with blockerOf, names the dead letter that holds up a message for another receiver'({
    publish,
    begin,
    replays,
    outbox,
  }) {
    const history = await publish(messages(2, () => keyed))
    const advanceOther = await begin({ to: 'b' })
    const other = await advanceOther()
    const advance = await begin({ to: 'c', ids: ids(history.slice(1)) })
    const { id, queued } = await advance()
    deepStrictEqual([queued, await replays.blockerOf(id)], [0, undefined])
    await outbox.settle([deadLettered(only(await leaseAll(outbox, { maxPerKey: 1 })))])
    deepStrictEqual(await replays.blockerOf(id), at(history, 0).id)
    for (const free of [other.id, uuidV7()]) deepStrictEqual(await replays.blockerOf(free), undefined)
    await outbox.requeue({ ids: ids(history) })
    await publish()
    deepStrictEqual((await advance()).queued, 1)
  },
  async 'is listed, newest first'({ begin, replays }) {
    const begun: Replay[] = []
    for (const time of [1, 2, 3]) begun.unshift(await (await begin({ from: new Date(time) }))())
    deepStrictEqual(await readAll((range) => replays.list(range)), begun)
    deepStrictEqual(at(begun, 0).filter.from?.getTime(), 3)
    deepStrictEqual(await replays.advance(uuidV7(), { limit: 1, maxPending: 1 }), undefined)
  },
}

/** The cases of `operations.replays`. */
export const replayCases: readonly OperationsCase[] = Object.entries(cases).map(([title, run]) => ({
  concern: 'replay',
  title,
  run: (fixture) => run(sceneOf(fixture, fixture.operations.replays)),
}))
