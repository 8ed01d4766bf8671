import { deepStrictEqual, ok, rejects } from 'node:assert/strict'
import type { NewTimer, TimerTick } from '@litebus/core/adapter'
import { timerOrderingKey, uniqueSendPrefix, uuidV7 } from '@litebus/core/internal'
import { aMessage, leaseAll, only } from '../../store/support.ts'
import type { BusStorageFixture } from '../bus-storage-fixture.ts'
import { allOf, hourMs, type BusCase } from '../support.ts'
import { aTimer, fired, later, series, ticking, timerKey, unchanged } from './timer-support.ts'

const concern = 'timer triggers'
const needs = allOf('callersTransactions')
const unique = (over: Partial<NewTimer> = {}): NewTimer => aTimer({ isUnique: true, ...over })
const debounced = (over: Partial<NewTimer> = {}): NewTimer => aTimer({ maxWaitMs: hourMs, ...over })
const timersOf = ({ storage }: BusStorageFixture) => storage.timers

/** Fires the due timers, and expects the messages of these. */
async function expectFired(fixture: BusStorageFixture, ...expected: readonly NewTimer[]): Promise<void> {
  await timersOf(fixture).fire(unchanged)
  deepStrictEqual(
    (await leaseAll(fixture.storage.inbox)).map(({ message }) => message.id),
    expected.map(({ message }) => message.id),
  )
}

/** Calls that lock no timer, and the rules that a store with them applies. */
export const timerTriggerCases: readonly BusCase[] = [
  {
    concern,
    needs,
    title: 'an open trigger holds back neither other triggers nor the firing, and counts only if it commits',
    async run(fixture) {
      const timers = timersOf(fixture)
      const [late, undone] = [await fixture.begin(), await fixture.begin()]
      const [first, second] = [unique(), unique()]
      await timers.trigger([unique()], undone.transaction)
      await timers.trigger([second], late.transaction)
      await timers.trigger([first])
      await expectFired(fixture, first)
      await undone.rollback()
      await late.commit()
      await expectFired(fixture, second)
      await expectFired(fixture)
    },
  },
  {
    concern,
    needs,
    title: 'an open trigger does not hold back the merge of all the others',
    async run(fixture) {
      const open = await fixture.begin()
      await timersOf(fixture).trigger([debounced()], open.transaction)
      // A database may scan a table of which a statement deletes nearly every row, and so wait for the open one.
      const last = debounced()
      for (const one of [...Array.from({ length: 20 }, () => debounced()), last])
        await timersOf(fixture).trigger([one])
      await expectFired(fixture, last)
      await open.rollback()
    },
  },
  {
    concern,
    needs,
    title: 'unique triggers keep the first message and the earliest time, debounced ones the last of both',
    async run(fixture) {
      const first = unique({ due: later })
      const last = debounced({ key: 'b' })
      const moved = [debounced({ key: 'c' }), debounced({ key: 'c', due: later })]
      deepStrictEqual(await timersOf(fixture).trigger(moved), ['scheduled', 'rescheduled'])
      await timersOf(fixture).trigger([
        first,
        unique(),
        unique({ due: later }),
        debounced({ key: 'b', due: later }),
        last,
      ])
      await expectFired(fixture, first, last)
    },
  },
  {
    concern,
    needs,
    title: 'a committed trigger reaches its timer before that starts',
    async run(fixture) {
      const id = await fired(fixture.storage, debounced())
      await timersOf(fixture).trigger([debounced({ due: later })])
      deepStrictEqual(await fixture.storage.inbox.startTimers([id]), [id])
    },
  },
  {
    concern,
    needs,
    title: 'a trigger is not given the id of a job that has ended',
    async run(fixture) {
      const first = unique()
      const joined: string[] = []
      const trigger = () =>
        timersOf(fixture).trigger([unique({ maxWaitMs: hourMs, onJoin: (id) => joined.push(id) })])
      await timersOf(fixture).set(first)
      await timersOf(fixture).fire(unchanged, { isCancellable: true })
      await trigger()
      await trigger()
      await fixture.storage.inbox.purge({ ids: [first.message.id], states: ['awaiting'] })
      await trigger()
      deepStrictEqual(
        joined.map((id) => id === first.message.id),
        [true, true, false],
      )
    },
  },
  {
    concern,
    needs,
    title: 'a backlog of unique sends delays no other timer, contract or priority',
    async run(fixture) {
      const sent = (key: string, over = {}): NewTimer =>
        unique({ key: uniqueSendPrefix + key, message: aMessage(over) })
      const others = [
        sent('x', { priority: 'high' }),
        sent('y', { contractName: 'z' }),
        debounced({ key: 'z' }),
      ]
      await timersOf(fixture).trigger([...Array.from({ length: 1100 }, (_, n) => sent(String(n))), ...others])
      await timersOf(fixture).fire(unchanged)
      for (const { key, message } of others)
        ok(await fixture.storage.inbox.get(message.id), `expected ${key} to fire`)
    },
  },
  {
    concern,
    needs,
    title: 'a batch of triggers is stored whole or not at all',
    async run(fixture) {
      await rejects(
        timersOf(fixture).trigger([unique(), unique({ key: 'b', message: aMessage({ id: 'none' }) })]),
      )
      await expectFired(fixture)
    },
  },
  {
    concern,
    needs,
    title: 'a cancel or a set supersedes the triggers that it sees',
    async run(fixture) {
      const timers = timersOf(fixture)
      const [unseen, plain] = [unique(), aTimer({ key: 'b' })]
      const open = await fixture.begin()
      await timers.trigger([unique(), debounced({ key: 'b' })])
      await timers.trigger([unseen, unique({ key: 'c' })], open.transaction)
      deepStrictEqual(await timers.cancel({ ...timerKey, key: 'c' }, open.transaction), 'cancelled')
      deepStrictEqual([await timers.cancel(timerKey), await timers.set(plain)], ['cancelled', 'rescheduled'])
      await expectFired(fixture, plain)
      await open.commit()
      await expectFired(fixture, unseen)
    },
  },
  {
    concern,
    needs,
    title: 'a locked timer delays only its own triggers, and not their callers',
    async run(fixture) {
      const timers = timersOf(fixture)
      const [a, b, free] = [unique({ key: 'a' }), unique({ key: 'b' }), unique({ key: 'c' })]
      await timers.set(aTimer({ key: 'a', due: later }))
      const open = await fixture.begin()
      for (const key of 'ab') await timers.set(aTimer({ key, due: later }), open.transaction)
      await timers.trigger([a, b, free])
      await expectFired(fixture, free)
      await open.commit()
      await expectFired(fixture, a, b)
    },
  },
  {
    concern,
    needs,
    title: 'a debounced message loses its place in the inbox if an earlier one still waits',
    async run(fixture) {
      const ids: string[] = []
      while (ids.length < 4) ids.push(await fired(fixture.storage, debounced({ maxWaitMs: 0 })))
      const withdrawn = await fixture.storage.inbox.startTimers(ids)
      deepStrictEqual(new Set(withdrawn), new Set(ids.slice(1, 3)))
    },
  },
  {
    concern,
    needs,
    title: 'a dead letter does not block the implicit ordering key of its timer',
    async run({ storage: { inbox } }) {
      const topics = ['a', 'é"\\\n\u0001', 'k'.repeat(512)]
      const messages = () => [
        ...topics.map((topic) =>
          aMessage({ topic, orderingKey: timerOrderingKey(timerKey.contractName, topic) }),
        ),
        aMessage({ topic: 'other', orderingKey: timerOrderingKey(timerKey.contractName, 'explicit') }),
      ]
      await inbox.append(messages())
      const leased = await leaseAll(inbox)
      await inbox.append(messages())
      deepStrictEqual(await leaseAll(inbox), [])
      await inbox.settle(
        leased.map(({ lease }) => ({
          lease,
          kind: 'deadLettered',
          category: 'UNKNOWN',
          code: 'BROKEN',
        })),
      )
      deepStrictEqual(new Set((await leaseAll(inbox)).map(({ message }) => message.topic)), new Set(topics))
    },
  },
  {
    concern,
    needs,
    title: 'a series that skips overlaps advances without a tick until the previous one has ended',
    async run(fixture) {
      const timers = timersOf(fixture)
      const { inbox } = fixture.storage
      for (let tick = 0; tick < 3; tick += 1) {
        await timers.set(aTimer({ series: { ...series, skipsOverlap: true } }))
        await timers.fire(unchanged, ticking)
      }
      deepStrictEqual((await timers.state()).nextTimerAt, 5000)
      await inbox.settle([{ lease: only(await leaseAll(inbox)).lease, kind: 'succeeded' }])
      await timers.fire(unchanged, ticking)
      only(await leaseAll(inbox))
    },
  },
  {
    concern,
    needs,
    title: 'a tick that has not started stands for the later ticks of its series',
    async run(fixture) {
      const timers = timersOf(fixture)
      const { inbox } = fixture.storage
      const tick = async (): Promise<void> => {
        await timers.set(aTimer({ series }))
        await timers.fire(unchanged, ticking)
      }
      await tick()
      await tick()
      const id = only((await inbox.query({})).records).message.id
      deepStrictEqual(await timers.findUnstarted([id]), [{ id, group: 'default' }])
      await inbox.release([only(await leaseAll(inbox)).lease], { delayMs: 60_000 })
      deepStrictEqual(await timers.findUnstarted([id]), [])
      await tick()
      deepStrictEqual((await inbox.query({})).records.length, 2)
    },
  },
  {
    concern,
    needs,
    title:
      'a tick merges only if it asks for that and has the same payload, and an owed one ignores an overlap',
    async run(fixture) {
      const timers = timersOf(fixture)
      const rowsAfter = async (timer: Partial<NewTimer>, tick: Partial<TimerTick>): Promise<number> => {
        await timers.set(aTimer({ series, ...timer }))
        await timers.fire(unchanged, {
          tickOf: ({ message }) => ({
            message: { ...message, id: uuidV7() },
            tickAt: 3000,
            dueAt: 3000,
            ...tick,
          }),
        })
        return (await fixture.storage.inbox.query({})).records.length
      }
      const body = Buffer.from('{"order":2}')
      const skipping = { series: { ...series, skipsOverlap: true } }
      deepStrictEqual(await rowsAfter({}, {}), 1)
      deepStrictEqual(await rowsAfter({}, {}), 2)
      deepStrictEqual(await rowsAfter({ message: aMessage({ body }) }, { merges: true }), 3)
      deepStrictEqual(await rowsAfter({ message: aMessage({ body }) }, { merges: true }), 3)
      deepStrictEqual(
        await rowsAfter({ message: aMessage({ body, contractVersion: 2 }) }, { merges: true }),
        4,
      )
      deepStrictEqual(await rowsAfter(skipping, {}), 4)
      deepStrictEqual(await rowsAfter(skipping, { isOwed: true }), 5)
    },
  },
]
