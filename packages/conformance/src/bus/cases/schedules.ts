import { deepStrictEqual } from 'node:assert/strict'
import { aMessage, leaseAll, only, rejects } from '../../store/support.ts'
import { aLease, hourMs, type BusCase } from '../support.ts'

const concern = 'schedules'

const report = { name: 'report', expression: '0 * * * * UTC' }

/** Each tick of a schedule is written once. */
export const scheduleCases: readonly BusCase[] = [
  {
    concern,
    title: 'advance for only one of two instances that expect the same tick',
    async run(fixture) {
      const { timers, inbox } = fixture.storage
      const other = (await fixture.another()).timers
      const { now } = await timers.state()
      for (const expectedAt of [undefined, now + hourMs]) {
        const lastAt = expectedAt ?? now
        const row = { ...report, nextAt: lastAt + hourMs, lastAt, checkedAt: lastAt + 1 }
        const results = await Promise.all(
          [timers, other].map((store) => store.advance(row, expectedAt, [aMessage()])),
        )
        only(results.filter(Boolean))
        only(await leaseAll(inbox))
        deepStrictEqual((await other.state()).schedules, [row])
      }
    },
  },
  {
    concern,
    title: 'do not advance if the inbox refuses the message',
    async run({ storage }) {
      const { timers, inbox } = storage
      const conflicting = aMessage({ id: (await aLease(inbox)).id, contractName: 'other' })
      await timers.advance({ ...report, nextAt: 1000 }, undefined, [])
      await rejects(timers.advance({ ...report, nextAt: 2000 }, 1000, [conflicting]), 'IDEMPOTENCY_CONFLICT')
      deepStrictEqual(only((await timers.state()).schedules).nextAt, 1000)
    },
  },
  {
    concern,
    title: 'lose the other expressions of their name that are more than an hour overdue',
    async run({ storage }) {
      const { timers } = storage
      const { now } = await timers.state()
      for (const row of [
        { name: 'other', expression: 'foreign', nextAt: now - 2 * hourMs },
        { ...report, expression: 'replaced', nextAt: now - 2 * hourMs },
        { ...report, expression: 'late', nextAt: now - hourMs / 2 },
        { ...report, expression: 'new', nextAt: now + hourMs },
      ])
        await timers.advance(row, undefined, [])
      deepStrictEqual((await timers.state()).schedules.map(({ expression }) => expression).sort(), [
        'foreign',
        'late',
        'new',
      ])
    },
  },
]
