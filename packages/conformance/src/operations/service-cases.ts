import { deepStrictEqual } from 'node:assert/strict'
import { uuidV7 } from '@litebus/core/internal'
import { aMessage } from '../store/support.ts'
import { readAll, type OperationsCase } from './operations-fixture.ts'

const by = { actor: 'on-call', reason: 'outage' }

/** Operators see the instances and timers of a service, and pause its handlers. */
export const serviceCases: readonly OperationsCase[] = [
  {
    concern: 'pauses',
    title: 'applies the pause of the service to every group, and ends each pause separately',
    async run({ control }) {
      const states = (): Promise<string[]> =>
        Promise.all(['default', 'mail'].map((group) => control.desiredState(group)))
      await control.setDesiredState('mail', 'paused')
      deepStrictEqual(await states(), ['running', 'paused'])
      await control.record({ state: 'paused', ...by })
      await control.record({ group: 'default', state: 'running', ...by })
      deepStrictEqual(await states(), ['paused', 'paused'])
      await control.record({ state: 'running', ...by })
      deepStrictEqual(await states(), ['running', 'paused'])
      deepStrictEqual(
        (await readAll((range) => control.history(range))).map(({ group, state }) => [group, state]),
        [
          [undefined, 'running'],
          ['default', 'running'],
          [undefined, 'paused'],
          ['mail', 'paused'],
        ],
      )
    },
  },
  {
    concern: 'pauses',
    title: 'keeps all of several concurrent pauses',
    async run({ control }) {
      const groups = ['a', 'b', 'c', 'd', 'e']
      await Promise.all(groups.map((group) => control.record({ group, state: 'paused', ...by })))
      deepStrictEqual((await control.pauses()).map(({ group }) => group).sort(), groups)
    },
  },
  {
    concern: 'actions',
    title: 'binds an action id to its fields, and gives the turn to one call at a time',
    async run({ operations: { claims }, pass }) {
      const first = { actionId: uuidV7(), fields: 'may', owner: 'first' }
      const [second, other] = [
        { ...first, owner: 'second' },
        { ...first, owner: 'third', fields: 'june' },
      ]
      const effects = { limited: { selected: 1, relatives: 0 } }
      deepStrictEqual(await claims.claim(other, 600_000), 'new')
      await claims.release(other, { isUnused: true })
      const answers = await Promise.all([first, second].map((one) => claims.claim(one, 600_000)))
      deepStrictEqual(answers.toSorted(), ['busy', 'new'])
      const [winner, loser] = answers[0] === 'new' ? [first, second] : [second, first]
      deepStrictEqual(await claims.claim(winner, 1), 'known')
      await pass(20)
      deepStrictEqual(await claims.claim(loser, 600_000), 'known')
      await claims.release(winner, { isUnused: true })
      deepStrictEqual(await claims.claim(winner, 600_000), 'busy')
      await claims.release(loser, { effects })
      deepStrictEqual(await claims.claim(other, 600_000), 'otherFields')
      deepStrictEqual(await claims.effectsOf(first.actionId), effects)
    },
  },
  {
    concern: 'instances',
    title: 'lists the instances that have neither expired nor withdrawn',
    async run({ instances, operations, pass }) {
      const roles = { sources: [], handles: [], sends: [] }
      const withdrawn = uuidV7()
      await instances.announce({ ...roles, id: uuidV7(), host: 'live' }, 600_000)
      await instances.announce({ ...roles, id: withdrawn }, 600_000)
      await instances.announce({ ...roles, id: uuidV7() }, 1)
      await instances.withdraw(withdrawn)
      await pass(20)
      deepStrictEqual(
        (await operations.instances()).map(({ host }) => host),
        ['live'],
      )
    },
  },
  {
    concern: 'timers',
    title: 'lists pending timers by due time, also if they are due together',
    async run({ timers, operations }) {
      const dueAt = new Date('2090-01-01T00:00:00.123Z')
      for (const key of ['d', 'b', 'c', 'a'])
        await timers.set({ key, message: aMessage({ tenantId: 't' }), due: { at: dueAt } })
      await timers.set({ key: 'soon', message: aMessage(), due: { afterMs: 600_000 } })
      await timers.set({ key: 'fired', message: aMessage(), due: { afterMs: 0 } })
      await timers.fire((message) => [message])
      const all = await readAll((range) => operations.timers(undefined, range))
      deepStrictEqual(
        all.map(({ key }) => key),
        ['soon', 'a', 'b', 'c', 'd'],
      )
      deepStrictEqual(await readAll((range) => operations.timers('b', range)), [
        { contractName: 'orders.placed', key: 'b', tenantId: 't', dueAt },
      ])
    },
  },
]
