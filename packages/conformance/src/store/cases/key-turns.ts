import { deepStrictEqual, ok } from 'node:assert/strict'
import {
  aMessage,
  aRequest,
  eventually,
  idsOf,
  messages,
  retried,
  leaseAll,
  succeeded,
  type StoreCase,
} from '../support.ts'

const concern = 'turns of keys'

/** A blocked key does not block other keys. */
export const keyTurnCases: readonly StoreCase[] = [
  {
    concern,
    title: 'does not starve 50 healthy keys behind 300 that retry',
    timeoutMs: 60_000,
    async run(fixture) {
      const { inbox } = fixture
      await inbox.append(messages(300, (index) => ({ orderingKey: `a-${String(index)}` })))
      const failing = await leaseAll(inbox)
      deepStrictEqual(failing.length, 300)
      await inbox.settle(failing.map((envelope) => retried(envelope, 60_000)))
      await inbox.append(messages(50, (index) => ({ orderingKey: `b-${String(index)}` })))
      const seen = new Set<string>()
      await eventually(fixture, 'every healthy key is leased', async () => {
        const { envelopes } = await inbox.lease(aRequest({ limit: 10 }))
        for (const { message } of envelopes) seen.add(message.orderingKey ?? '')
        await inbox.settle(succeeded(envelopes))
        return seen.size === 50
      })
    },
  },
  {
    concern,
    title: 'gives every key its turn while one has a long backlog',
    async run(fixture) {
      const { inbox } = fixture
      await inbox.append(messages(300, () => ({ orderingKey: 'long' })))
      await inbox.append(messages(5, (index) => ({ orderingKey: `short-${String(index)}` })))
      const seen = new Set<string>()
      for (let call = 0; call < 20 && seen.size < 6; call += 1) {
        const { envelopes } = await inbox.lease(aRequest({ limit: 10, maxPerKey: 10 }))
        for (const { message } of envelopes) seen.add(message.orderingKey ?? '')
        await inbox.settle(succeeded(envelopes))
      }
      deepStrictEqual(seen.size, 6)
      ok((await fixture.inbox.statusCounts()).awaiting > 0)
    },
  },
  {
    concern,
    title: 'says that there may be more until it has looked at every key',
    timeoutMs: 60_000,
    async run({ inbox }) {
      const later = { visibility: { afterMs: 3_600_000 } }
      await inbox.append(messages(2000, (index) => ({ orderingKey: `a-${String(index)}`, ...later })))
      const due = aMessage({ orderingKey: 'b' })
      await inbox.append([due])
      const leased: string[] = []
      for (let calls = 0, more = true; more && leased.length === 0; calls += 1) {
        ok(calls < 1000, 'expected the scan for due messages to end')
        const batch = await inbox.lease(aRequest({ limit: 1 }))
        leased.push(...idsOf(batch.envelopes))
        more = batch.more
      }
      deepStrictEqual(leased, [due.id])
    },
  },
  {
    concern,
    title: 'finds what is written for a key that it has just looked at',
    async run({ inbox }) {
      const later = { visibility: { afterMs: 3_600_000 } }
      await inbox.append(messages(100, (index) => ({ orderingKey: `b-${String(index)}`, ...later })))
      await inbox.append([aMessage()])
      deepStrictEqual((await inbox.lease(aRequest())).envelopes.length, 1)
      const written = aMessage({ orderingKey: 'a' })
      await inbox.append([written])
      let batch = await inbox.lease(aRequest())
      for (let calls = 0; calls < 100 && batch.more && batch.envelopes.length === 0; calls += 1)
        batch = await inbox.lease(aRequest())
      deepStrictEqual(idsOf(batch.envelopes), [written.id])
    },
  },
  {
    concern,
    title: 'gives a key its turn beside others without one, whoever else looks for something in vain',
    async run({ inbox }) {
      const later = { visibility: { afterMs: 3_600_000 } }
      await inbox.append(messages(1000, (index) => ({ orderingKey: `a-${String(index)}`, ...later })))
      await inbox.append(messages(500))
      const keyed = aMessage({ orderingKey: 'b' })
      await inbox.append([keyed, ...messages(1500)])
      const leased = new Set<string>()
      for (let call = 0; call < 100 && !leased.has(keyed.id); call += 1) {
        await inbox.lease(aRequest({ owner: 'idle', contracts: ['nobody.sends.this'] }))
        const { envelopes } = await inbox.lease(aRequest({ limit: 10 }))
        for (const id of idsOf(envelopes)) leased.add(id)
        await inbox.settle(succeeded(envelopes))
      }
      ok(leased.has(keyed.id), 'expected the message with a key to be leased')
    },
  },
]
