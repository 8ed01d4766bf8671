import { deepStrictEqual, ok, rejects } from 'node:assert/strict'
import { leaseAll, only } from '../../store/support.ts'
import { allOf, hourMs, type BusCase } from '../support.ts'
import { aTimer, fired, later, series, ticking, timerKey, unchanged } from './timer-support.ts'

const concern = 'timer rules'

/** Maximum waits, unique timers and recurring timers. */
export const timerRuleCases: readonly BusCase[] = [
  {
    concern,
    title: 'an id from a seed is reported, and is used again only if its timer has not fired',
    async run(fixture) {
      const { timers, inbox } = fixture.storage
      const ids = new Set<string>()
      for (let round = 0; round < 3; round += 1) {
        const derived: string[] = []
        const timer = aTimer({ idSeed: 'seed', onDerive: (id) => derived.push(id) })
        await timers.set(timer)
        await timers.cancel(timerKey)
        await timers.set(timer)
        await timers.set(timer)
        await timers.fire(unchanged)
        const { id } = only(await leaseAll(inbox)).message
        deepStrictEqual(derived, id === timer.message.id ? [] : [id, id, id])
        ids.add(id)
      }
      deepStrictEqual(ids.size, 3)
    },
  },
  {
    concern,
    title: 'a later call cannot extend the maximum wait',
    async run(fixture) {
      const { timers } = fixture.storage
      const due = { afterMs: 9 * hourMs }
      await timers.set(aTimer({ due, maxWaitMs: hourMs }))
      const { now, nextTimerAt = Infinity } = await timers.state()
      ok(nextTimerAt <= now + hourMs)
      deepStrictEqual(await timers.set(aTimer({ due, maxWaitMs: 2 * hourMs })), 'rescheduled')
      deepStrictEqual((await timers.state()).nextTimerAt, nextTimerAt)
    },
  },
  {
    concern,
    title: 'after its maximum wait, only a cancel takes a message out of the inbox',
    async run(fixture) {
      const { timers, inbox } = fixture.storage
      const kept = await fired(fixture.storage, aTimer({ maxWaitMs: 0 }))
      const cancelled = await fired(fixture.storage, aTimer({ maxWaitMs: 0 }))
      deepStrictEqual(await timers.set(aTimer({ due: later, maxWaitMs: hourMs })), 'scheduled')
      deepStrictEqual(await timers.fire(unchanged), 0)
      deepStrictEqual(await inbox.startTimers([kept]), [])
      deepStrictEqual(await timers.cancel(timerKey), 'cancelled')
      deepStrictEqual(await inbox.startTimers([cancelled]), [cancelled])
    },
  },
  {
    concern,
    needs: allOf('callersTransactions'),
    title: 'a unique timer is joined until it starts, and waits for the transaction that joins it',
    async run(fixture) {
      const { timers, inbox } = fixture.storage
      const first = aTimer({ isUnique: true, due: later })
      const joined: string[] = []
      const trigger = aTimer({ isUnique: true, onJoin: (id) => joined.push(id) })
      await timers.set(first)
      const ids = [await fired(fixture.storage, trigger)]
      const open = await fixture.begin()
      deepStrictEqual(await timers.set(trigger, open.transaction), 'rescheduled')
      deepStrictEqual(await inbox.startTimers(ids), undefined)
      await open.commit()
      deepStrictEqual(await timers.fire(unchanged), 0)
      deepStrictEqual(await inbox.startTimers(ids), [])
      deepStrictEqual(await timers.set(trigger), 'scheduled')
      deepStrictEqual(joined, [first.message.id, first.message.id])
    },
  },
  {
    concern,
    title: 'a unique timer whose message was purged is not joined',
    async run(fixture) {
      const { timers, inbox } = fixture.storage
      const first = aTimer({ isUnique: true })
      await timers.set(first)
      await timers.fire(unchanged, { isCancellable: true })
      await inbox.purge({ ids: [first.message.id], states: ['awaiting'] })
      await timers.set(aTimer({ isUnique: true }))
      deepStrictEqual(await timers.fire(unchanged), 1)
    },
  },
  {
    concern,
    title: 'a series advances only with its tick, and keeps its time until its recurrence changes',
    async run(fixture) {
      const { timers } = fixture.storage
      await timers.set(aTimer({ series }))
      deepStrictEqual(await timers.fire(unchanged), 0)
      await rejects(
        timers.fire(() => {
          throw new Error('no rows')
        }, ticking),
      )
      deepStrictEqual(await timers.fire(unchanged, ticking), 1)
      deepStrictEqual(await timers.set(aTimer({ series })), 'rescheduled')
      deepStrictEqual((await timers.state()).nextTimerAt, 3000)
      await timers.set(aTimer({ series: { ...series, recurrence: 'other' } }))
      deepStrictEqual((await timers.state()).nextTimerAt, 2000)
    },
  },
  {
    concern,
    title: 'a cancel ends a series, with all of its ticks that have not started',
    async run(fixture) {
      const { timers, inbox } = fixture.storage
      await timers.set(aTimer({ series }))
      const ids: string[] = []
      for (let tick = 0; tick < 3; tick += 1) {
        await timers.fire(unchanged, ticking)
        ids.push(String(only(await leaseAll(inbox)).message.timerId))
      }
      await inbox.startTimers(ids.slice(0, 1))
      deepStrictEqual(await timers.cancel(timerKey), 'cancelled')
      deepStrictEqual(new Set(await inbox.startTimers(ids)), new Set([ids[1], ids[2]]))
      deepStrictEqual((await timers.state()).nextTimerAt, undefined)
    },
  },
]
