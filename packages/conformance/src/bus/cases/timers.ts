import { deepStrictEqual, rejects as rejectsAny } from 'node:assert/strict'
import type { NewMessage } from '@litebus/core/adapter'
import { uuidV7 } from '@litebus/core/internal'
import { aMessage, idsOf, leaseAll, only, staysPending } from '../../store/support.ts'
import { aLease, allOf, having, hourMs, type BusCase } from '../support.ts'
import { aTimer, fired, later, timerKey, unchanged } from './timer-support.ts'

const concern = 'timers'

/** A timer enters the inbox once, unless it is cancelled before its handler starts. */
export const timerCases: readonly BusCase[] = [
  {
    concern,
    title: 'fire when due, by due time and then in the order in which they were set',
    async run({ storage }) {
      const { timers } = storage
      const { now, nextTimerAt } = await timers.state()
      deepStrictEqual(nextTimerAt, undefined)
      for (const [key, time] of Object.entries({ future: now + hourMs, b: 2000, a: 2000, c: 1000 }))
        await timers.set({
          key,
          message: aMessage({ orderingKey: 'k', body: Buffer.from(key) }),
          due: { at: new Date(time) },
        })
      deepStrictEqual((await timers.state()).nextTimerAt, 1000)
      deepStrictEqual(await leaseAll(storage.inbox), [])
      deepStrictEqual(await timers.fire(unchanged), 3)
      deepStrictEqual(
        (await leaseAll(storage.inbox)).map(({ message }) => Buffer.from(message.body).toString()),
        ['c', 'b', 'a'],
      )
      deepStrictEqual((await timers.state()).nextTimerAt, now + hourMs)
    },
  },
  {
    concern,
    title: 'stay pending if firing fails, and fire once if two instances race',
    async run(fixture) {
      const { timers, inbox } = fixture.storage
      const other = (await fixture.another()).timers
      await timers.set(aTimer())
      await rejectsAny(
        timers.fire(() => {
          throw new Error('no rows')
        }),
      )
      const counts = await Promise.all(
        [timers, other].map((store) => store.fire(() => [aMessage(), aMessage()])),
      )
      deepStrictEqual(
        counts.sort((a, b) => a - b),
        [0, 1],
      )
      deepStrictEqual((await leaseAll(inbox)).length, 2)
    },
  },
  {
    concern,
    title: 'are replaced and cancelled by contract, tenant and key',
    async run({ storage }) {
      const { timers } = storage
      const last = aTimer()
      for (const over of [{}, { tenantId: 't' }, { contractName: 'other' }])
        deepStrictEqual(await timers.set(aTimer({ message: aMessage(over) })), 'scheduled')
      deepStrictEqual(await timers.set(last), 'rescheduled')
      for (const over of [{ tenantId: 't' }, { contractName: 'other' }]) {
        deepStrictEqual(await timers.cancel({ ...timerKey, ...over }), 'cancelled')
        deepStrictEqual(await timers.cancel({ ...timerKey, ...over }), 'notFound')
      }
      await timers.fire(unchanged)
      deepStrictEqual(idsOf(await leaseAll(storage.inbox)), [last.message.id])
      deepStrictEqual(await timers.cancel(timerKey), 'alreadyStarted')
      deepStrictEqual(await timers.set(aTimer()), 'scheduled')
    },
  },
  {
    concern,
    needs: allOf('callersTransactions'),
    title: 'change with the transaction of the caller, and do not fire while it is open',
    async run(fixture) {
      const { timers } = fixture.storage
      for (const end of ['commit', 'rollback'] as const) {
        const [old, added] = [aTimer(), aTimer({ key: end })]
        await timers.set(old)
        const open = await fixture.begin()
        await timers.set(added, open.transaction)
        deepStrictEqual(await timers.cancel(timerKey, open.transaction), 'cancelled')
        deepStrictEqual(await timers.fire(unchanged), 0)
        await open[end]()
        await timers.fire(unchanged)
        deepStrictEqual(idsOf(await leaseAll(fixture.storage.inbox)), [
          (end === 'commit' ? added : old).message.id,
        ])
      }
    },
  },
  {
    concern,
    title: 'can be cancelled after they fire, until they start',
    async run({ storage }) {
      const { timers } = storage
      const cancelled = await fired(storage)
      deepStrictEqual(await timers.cancel(timerKey), 'cancelled')
      const ids = [cancelled, await fired(storage)]
      for (let attempt = 1; attempt <= 2; attempt += 1) {
        deepStrictEqual(await storage.inbox.startTimers(ids), [cancelled])
        deepStrictEqual(await timers.cancel(timerKey), 'alreadyStarted')
      }
    },
  },
  {
    concern,
    needs: allOf('callersTransactions'),
    title: 'do not start while a transaction is cancelling them',
    async run(fixture) {
      const { timers } = fixture.storage
      const inbox = fixture.storage.inbox
      const ids = [await fired(fixture.storage)]
      const open = await fixture.begin()
      await timers.cancel(timerKey, open.transaction)
      deepStrictEqual(await inbox.startTimers(ids), undefined)
      await open.rollback()
      deepStrictEqual(await inbox.startTimers(ids), [])
    },
  },
  {
    concern,
    title: 'that the inbox refuses become dead letters, and do not stop the others',
    async run({ storage }) {
      const { timers, inbox } = storage
      const { id } = await aLease(inbox)
      const sound = aTimer()
      await timers.set(aTimer({ message: aMessage({ id, contractName: 'other' }) }))
      await timers.set(sound)
      const letters: NewMessage[] = []
      deepStrictEqual(await timers.fire(unchanged, { onDeadLetter: (letter) => letters.push(letter) }), 2)
      deepStrictEqual((await inbox.get(only(letters).id))?.state, 'parked')
      deepStrictEqual(idsOf(await leaseAll(inbox)), [sound.message.id])
    },
  },
  {
    concern,
    title: 'answer a repeated call with its first outcome, and change nothing',
    async run({ storage }) {
      const { timers } = storage
      const [callId, cancel] = [uuidV7(), { ...timerKey, callId: uuidV7() }]
      const first = aTimer({ callId })
      const repeats: string[] = []
      deepStrictEqual(await timers.cancel(cancel), 'notFound')
      await timers.set(first)
      deepStrictEqual(await timers.set(aTimer({ callId, onRepeat: (id) => repeats.push(id) })), 'scheduled')
      deepStrictEqual(repeats, [first.message.id])
      deepStrictEqual(await timers.cancel(cancel), 'notFound')
      await timers.fire(unchanged)
      deepStrictEqual(idsOf(await leaseAll(storage.inbox)), [first.message.id])
    },
  },
  {
    concern,
    title: 'apply a call again after it is forgotten or undone',
    async run({ storage }) {
      const { timers } = storage
      const callId = uuidV7()
      await timers.set(aTimer({ callId }))
      await storage.inbox.forgetTimerCalls([callId])
      deepStrictEqual(await timers.set(aTimer({ callId })), 'rescheduled')
      await timers.cancel({ ...timerKey, callId: uuidV7(), undoes: [callId] })
      deepStrictEqual(await timers.set(aTimer({ callId })), 'scheduled')
      deepStrictEqual(await timers.fire(unchanged), 1)
    },
  },
  {
    concern,
    needs: allOf('callersTransactions'),
    title: 'make serialized transactions wait for each other',
    async run(fixture) {
      const { timers } = fixture.storage
      const [first, second] = [await fixture.begin(), await fixture.begin()]
      await timers.set(aTimer({ key: 'a', isSerialized: true }), first.transaction)
      const waiting = timers.set(aTimer({ key: 'b', isSerialized: true }), second.transaction)
      await staysPending(waiting)
      await timers.set(aTimer({ key: 'b', isSerialized: true }), first.transaction)
      await first.commit()
      deepStrictEqual(await waiting, 'rescheduled')
      await second.commit()
    },
  },
  {
    concern,
    title: 'are counted by contract until they fire',
    async run({ storage }) {
      const { timers } = storage
      for (const [key, contractName] of Object.entries({ x: 'a', y: 'a', z: 'b' }))
        await timers.set({ key, message: aMessage({ contractName }), due: later })
      await timers.set(aTimer())
      await timers.fire(unchanged)
      deepStrictEqual(Object.fromEntries(await timers.countPending()), { a: 2, b: 1 })
    },
  },
  {
    concern,
    title: 'keep recent cancellations and calls when they are pruned',
    async run({ storage }) {
      const { timers } = storage
      const ids = [await fired(storage)]
      const cancel = { ...timerKey, callId: uuidV7() }
      await timers.cancel(cancel)
      deepStrictEqual(await timers.prune(), false)
      deepStrictEqual(await storage.inbox.startTimers(ids), ids)
      deepStrictEqual(await timers.cancel(cancel), 'cancelled')
    },
  },
  {
    concern,
    needs: allOf('advanceTime'),
    title: 'and delayed messages become due when time is advanced far enough',
    async run({ storage }) {
      const { timers, inbox } = storage
      await timers.set(aTimer({ due: later }))
      await inbox.append([aMessage({ visibility: later }), aMessage({ visibility: later, orderingKey: 'k' })])
      for (const due of [
        { messages: 0, timers: 0 },
        { messages: 2, timers: 1 },
      ]) {
        await having(storage, 'advanceTime').advanceTime(hourMs / 2)
        deepStrictEqual(
          { messages: (await leaseAll(inbox)).length, timers: await timers.fire(unchanged) },
          due,
        )
      }
    },
  },
]
