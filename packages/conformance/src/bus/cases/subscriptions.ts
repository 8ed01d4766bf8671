import { deepStrictEqual, ok } from 'node:assert/strict'
import type { GroupSubscription } from '@litebus/core/adapter'
import { aMessage, leaseAll, only } from '../../store/support.ts'
import { allOf, type BusCase } from '../support.ts'

const concern = 'subscriptions'

const mail = { contract: 'a', group: 'mail' }
const audit = { contract: 'a', group: 'audit' }
const namesOf = (rows: readonly GroupSubscription[]): string[] =>
  rows.map(({ contract, group }) => `${contract} ${group}`).sort()

/** All releases of a service see which groups get a contract. */
export const subscriptionCases: readonly BusCase[] = [
  {
    concern,
    title: 'are added once, and removed by contract and group',
    async run(fixture) {
      const { subscriptions } = fixture.storage
      const other = (await fixture.another()).subscriptions
      await Promise.all([
        subscriptions.add([mail, audit]),
        other.add([audit, mail, { ...mail, contract: 'b' }]),
      ])
      await subscriptions.remove([mail, { ...mail, contract: 'unknown' }])
      deepStrictEqual(namesOf(await other.list()), ['a audit', 'b mail'])
    },
  },
  {
    concern,
    title: 'of one call have the same age, and keep it when movedFrom changes',
    async run(fixture) {
      const { subscriptions } = fixture.storage
      await subscriptions.add([mail, { ...audit, movedFrom: 'default' }])
      await fixture.pass(20)
      await subscriptions.add([{ ...mail, movedFrom: 'default' }, audit, { ...mail, group: 'new' }])
      const rows = await subscriptions.list()
      const rowOf = (name: string) => only(rows.filter(({ group }) => group === name))
      deepStrictEqual([rowOf('mail').movedFrom, rowOf('audit').movedFrom], ['default', undefined])
      deepStrictEqual(rowOf('mail').ageMs, rowOf('audit').ageMs)
      ok(rowOf('mail').ageMs > rowOf('new').ageMs, 'expected an updated subscription to keep its age')
    },
  },
  {
    concern,
    title: 'keep their last lineage, also after they are removed',
    async run({ storage }) {
      const subscriptions = storage.subscriptions
      for (const lineage of ['first', 'last', undefined])
        await subscriptions.add([{ ...mail, lineage }, audit])
      await subscriptions.remove([mail])
      const snapshot = await subscriptions.read()
      deepStrictEqual(namesOf(snapshot.subscriptions), ['a audit'])
      deepStrictEqual(snapshot.lineages, [{ ...mail, lineage: 'last' }])
    },
  },
  {
    concern,
    needs: allOf('callersTransactions'),
    title: 'can be read in a transaction, which stays open',
    async run(fixture) {
      const { subscriptions, inbox } = fixture.storage
      await subscriptions.add([mail])
      const open = await fixture.begin()
      deepStrictEqual(namesOf((await subscriptions.read(open.transaction)).subscriptions), ['a mail'])
      await inbox.append([aMessage()], { transaction: open.transaction })
      await open.rollback()
      deepStrictEqual(await leaseAll(inbox), [])
    },
  },
  {
    concern,
    title: 'keep one note per stream and fact, whose age counts from the last write',
    async run(fixture) {
      const { streams } = fixture.storage.subscriptions
      const note = { stream: 'a', fact: 'count', value: 2 }
      await streams.add(note)
      await streams.set({ ...note, stream: 'b' })
      await streams.set({ ...note, fact: 'other', value: 7 })
      await fixture.pass(20)
      await streams.set({ ...note, value: 1 })
      await Promise.all([streams.add(note), streams.add(note)])
      const rows = await streams.list()
      deepStrictEqual(rows.map(({ stream, fact, value }) => `${stream} ${fact} ${String(value)}`).sort(), [
        'a count 5',
        'a other 7',
        'b count 2',
      ])
      const ageOf = (value: number) => only(rows.filter((row) => row.value === value)).ageMs
      ok(ageOf(5) < ageOf(7), 'expected a write to reset the age of its note')
    },
  },
]
