import { deepStrictEqual, ok } from 'node:assert/strict'
import type { LeasedEnvelope } from '@litebus/core/adapter'
import {
  aMessage,
  aRequest,
  deadLettered,
  idsOf,
  leaseAll,
  leaseSoon,
  messages,
  only,
  retried,
  succeeded,
  withAndWithoutKeys,
  type StoreCase,
} from '../support.ts'

const common: Pick<StoreCase, 'concern'> = {
  concern: 'priorities',
}

const levels = [{ priority: 'low' }, {}, { priority: 'high' }] as const
const prioritiesOf = (envelopes: readonly LeasedEnvelope[]): string[] =>
  envelopes.map(({ message }) => message.priority ?? 'normal')

/** Higher priorities go first, but neither break key order nor starve the lower ones. */
export const priorityCases: readonly StoreCase[] = [
  ...withAndWithoutKeys((keyOf) => ({
    ...common,
    title: 'fills a batch by priority, and by age within one',
    async run({ inbox, outbox }) {
      const written = messages(6, (index) => ({
        ...levels[index % 3],
        ...keyOf(index),
        body: new Uint8Array(10),
      }))
      for (const [store, size] of [
        [inbox, { limit: 5 }],
        [outbox, { maxBytes: 50 }],
      ] as const) {
        await store.append(written)
        const { envelopes, more } = await store.lease(aRequest(size))
        deepStrictEqual([idsOf(envelopes), more], [[2, 5, 1, 4, 0].map((index) => written[index]?.id), true])
      }
    },
  })),
  {
    ...common,
    title: 'ranks a key by its first message, and keeps its order',
    async run(fixture) {
      const { inbox } = fixture
      const ofKey = messages(6, (index) => ({ ...levels[(2 * index) % 3], orderingKey: 'key' }))
      const other = aMessage()
      await inbox.append([...ofKey, other])
      for (const { id } of [other, ...ofKey]) {
        const { envelopes } = await leaseSoon(fixture, inbox, { limit: 1 })
        deepStrictEqual(idsOf(envelopes), [id])
        await inbox.settle(succeeded(envelopes))
      }
    },
  },
  ...Object.entries({
    'single rows': { limit: 1 },
    'fair shares': { limit: 1, fairTenants: true },
    'one slot of a group': { globalConcurrency: 1 },
    'one slot of a tenant': { tenantLimits: { concurrency: 1 } },
  }).map(([name, request]): StoreCase => ({
    ...common,
    title: `keeps a share for each priority with ${name}`,
    async run(fixture) {
      const { inbox } = fixture
      await inbox.append(messages(90, (index) => ({ ...levels[index % 3], tenantId: 'a' })))
      const seen: string[] = []
      while (seen.length < 30) {
        const { envelopes } = await leaseSoon(fixture, inbox, request)
        seen.push(...prioritiesOf(envelopes))
        if (!('limit' in request)) deepStrictEqual((await inbox.lease(aRequest(request))).envelopes, [])
        await inbox.settle(succeeded(envelopes))
      }
      for (const [priority, least] of Object.entries({ high: 19, normal: 5, low: 2 }))
        ok(
          seen.filter((one) => one === priority).length >= least,
          `expected more of ${priority} in ${seen.join()}`,
        )
    },
  })),
  ...withAndWithoutKeys((keyOf) => ({
    ...common,
    title: 'keeps the priority through a retry, a release and a requeue',
    async run({ inbox }) {
      await inbox.append([aMessage({ priority: 'high', ...keyOf(0) })])
      let held = only(await leaseAll(inbox))
      for (const giveBack of [
        () => inbox.settle([retried(held, 0)]),
        () => inbox.release([held.lease], { delayMs: 0 }),
        () => inbox.release([held.lease]),
        () => inbox.settle([deadLettered(held)]).then(() => inbox.requeue({ ids: [held.message.id] })),
      ]) {
        await inbox.append([aMessage()])
        await giveBack()
        const envelopes = await leaseAll(inbox)
        deepStrictEqual(prioritiesOf(envelopes), ['high', 'normal'])
        held = only(envelopes.slice(0, 1))
      }
    },
  })),
  ...withAndWithoutKeys((keyOf) => ({
    ...common,
    title: 'finds a delayed message, and isolates it after two lost leases',
    async run(fixture) {
      await fixture.inbox.append([aMessage({ priority: 'low', visibility: { afterMs: 50 }, ...keyOf(0) })])
      for (const isSuspect of [false, false, true])
        deepStrictEqual(
          only((await leaseSoon(fixture, fixture.inbox, { leaseMs: 50 })).envelopes).suspect,
          isSuspect,
        )
    },
  })),
]
