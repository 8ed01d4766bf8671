import { deepStrictEqual, ok } from 'node:assert/strict'
import type { LeasedEnvelope, LeaseRequest } from '@litebus/core/adapter'
import { unknownPlan } from '@litebus/core/internal'
import {
  aMessage,
  aRequest,
  at,
  deadLettered,
  eventually,
  idsOf,
  leaseAll,
  leaseSoon,
  messages,
  only,
  rejects,
  retried,
  succeeded,
  withAndWithoutKeys,
  type StoreCase,
} from '../support.ts'

const common: Pick<StoreCase, 'concern'> = {
  concern: 'tenant limits',
}

const hour = 3_600_000
const hourly = (burst: number) => ({ rateLimit: { max: 1, perMs: hour, burst } })
const tenantsOf = (envelopes: readonly LeasedEnvelope[]): string[] =>
  envelopes.map(({ message }) => message.tenantId ?? '')

/** `tenantLimits` hold across storages, and a tenant at its limit delays no other. */
export const tenantLimitCases: readonly StoreCase[] = [
  ...withAndWithoutKeys((keyOf) => ({
    ...common,
    title: 'gives racing owners the limit of each tenant, and all messages without one',
    async run(fixture) {
      const stores = [fixture.inbox, (await fixture.another()).inbox, (await fixture.another()).inbox]
      const tenants = ['constructor', 'large', '']
      for (let round = 0; round < 6; round += 1) {
        const group = `group-${String(round)}`
        const limitOf = round % 2 === 0 ? hourly : (concurrency: number) => ({ concurrency })
        const request = { group, tenantLimits: { ...limitOf(2), overrides: { large: limitOf(5) } } }
        await fixture.inbox.append(
          messages(30, (index) => ({ group, tenantId: at(tenants, index % 3), ...keyOf(index) })),
        )
        const leased = await Promise.all(
          stores.map((store, index) => leaseAll(store, { ...request, owner: String(index), limit: 3 })),
        )
        const all = tenantsOf([...leased.flat(), ...(await leaseAll(fixture.inbox, request))])
        deepStrictEqual(
          tenants.map((tenant) => all.filter((one) => one === tenant).length),
          [2, 5, 10],
        )
      }
      deepStrictEqual((await fixture.inbox.statusCounts()).awaiting, 6 * 13)
    },
  })),
  ...withAndWithoutKeys((keyOf) => ({
    ...common,
    title: 'frees the slot of a tenant however its lease ends',
    async run(fixture) {
      const { inbox } = fixture
      const request = { tenantLimits: { concurrency: 5 } }
      await inbox.append(messages(20, (index) => ({ tenantId: 'a', ...keyOf(index) })))
      const held = await leaseAll(inbox, request)
      for (const end of [
        () => inbox.settle(succeeded([at(held, 0)])),
        () => inbox.settle([retried(at(held, 1), hour)]),
        () => inbox.settle([deadLettered(at(held, 2))]),
        () => inbox.release([at(held, 3).lease]),
        () => inbox.renew([at(held, 4).lease], 1),
      ]) {
        const { envelopes, more, hasLimitedTenants } = await inbox.lease(aRequest(request))
        deepStrictEqual([envelopes, more, hasLimitedTenants], [[], false, true])
        await end()
        only((await leaseSoon(fixture, inbox, request)).envelopes)
      }
    },
  })),
  ...withAndWithoutKeys((keyOf) => ({
    ...common,
    title: 'serves another tenant within two batches, whether a backlog is at its limit or not',
    async run({ inbox }) {
      await inbox.append(messages(1500, (index) => ({ tenantId: 'busy', ...keyOf(index % 500) })))
      const request = aRequest({ limit: 1, tenantLimits: { concurrency: 4 } })
      for (const tenantId of ['a', 'z', '', 'b', 'y', '', 'a']) {
        await inbox.append([aMessage({ tenantId })])
        const batches = [await inbox.lease(request), await inbox.lease(request)]
        ok(
          tenantsOf(batches.flatMap(({ envelopes }) => envelopes)).includes(tenantId),
          `expected a turn of "${tenantId}"`,
        )
      }
    },
  })),
  {
    ...common,
    title: 'gives a key one slot, and the others to the keys behind it',
    async run({ inbox }) {
      const written = messages(51, (index) => ({ tenantId: 'a', orderingKey: index < 50 ? 'long' : 'short' }))
      await inbox.append(written)
      deepStrictEqual(idsOf(await leaseAll(inbox, { tenantLimits: { concurrency: 2 } })), [
        at(written, 0).id,
        at(written, 50).id,
      ])
    },
  },
  {
    ...common,
    title: 'refills tokens at the rate',
    async run(fixture) {
      const request = aRequest({ tenantLimits: { rateLimit: { max: 20, perMs: 1000 } } })
      await fixture.inbox.append(messages(100, () => ({ tenantId: 'a' })))
      const startedMs = fixture.now()
      let count = 0
      await eventually(fixture, 'ten messages are leased', async () => {
        count += (await fixture.inbox.lease(request)).envelopes.length
        ok(count <= 2 + (fixture.now() - startedMs) / 50, 'expected no lease without a token')
        return count >= 10
      })
    },
  },
  {
    ...common,
    title: 'reports the limit and the next token only while messages wait',
    async run(fixture) {
      const { inbox } = fixture
      const request = aRequest({ tenantLimits: hourly(1) })
      await inbox.append(messages(60, (index) => ({ tenantId: String(index % 20) })))
      await inbox.settle(succeeded(await leaseAll(inbox, request)))
      const { hasLimitedTenants, more, nextDueInMs = 0 } = await inbox.lease(request)
      deepStrictEqual([hasLimitedTenants, more, Math.round(nextDueInMs / hour)], [true, false, 1])
      // A raised limit applies without waiting for the former period.
      const raised = await leaseSoon(fixture, inbox, {
        limit: 1,
        tenantLimits: { rateLimit: { max: 100, perMs: 1000 } },
      })
      await inbox.settle(succeeded(raised.envelopes))
      await inbox.purge({ states: ['awaiting'] })
      await leaseAll(inbox, request)
      deepStrictEqual(await inbox.lease(request), { envelopes: [], parked: 0, more: false })
    },
  },
  ...withAndWithoutKeys((keyOf) => ({
    ...common,
    title: 'charges a token for a suspect',
    async run(fixture) {
      const request = { leaseMs: 50, tenantLimits: hourly(3) }
      await fixture.inbox.append([aMessage({ tenantId: 'a', ...keyOf(0) })])
      for (const isSuspect of [false, false, true])
        deepStrictEqual(only((await leaseSoon(fixture, fixture.inbox, request)).envelopes).suspect, isSuspect)
      await fixture.pass(100)
      deepStrictEqual(await leaseAll(fixture.inbox, request), [])
    },
  })),
  {
    ...common,
    title: 'charges a suspect by the plan of its tenant',
    async run(fixture) {
      const request = { leaseMs: 50, tenantLimits: { ...hourly(1), overrides: () => hourly(5) } }
      await fixture.inbox.append([aMessage({ tenantId: 'a' })])
      for (const isSuspect of [false, false, true]) {
        const envelope = only((await leaseSoon(fixture, fixture.inbox, request)).envelopes)
        deepStrictEqual(envelope.suspect, isSuspect)
        if (isSuspect) await fixture.inbox.settle(succeeded([envelope]))
      }
      await fixture.inbox.append(messages(5, () => ({ tenantId: 'a' })))
      deepStrictEqual((await leaseAll(fixture.inbox, { ...request, leaseMs: hour })).length, 2)
    },
  },
  ...(
    [
      [
        'an unused quota',
        hourly(3),
        [
          ['unknown', 3],
          ['unknown', 0],
          [20, 17],
        ],
      ],
      [
        'a used quota',
        hourly(3),
        [
          [20, 5, 5],
          ['unknown', 3],
          [20, 12],
          ['unknown', 0],
        ],
      ],
      [
        'the common quota',
        hourly(3),
        [
          [3, 2, 2],
          ['unknown', 1],
          [3, 0],
        ],
      ],
      [
        'a quota without a common rate',
        { concurrency: 50 },
        [
          ['unknown', 4, 4],
          [20, 16],
        ],
      ],
    ] as const
  ).map(([name, limits, rounds]): StoreCase => ({
    ...common,
    title: `takes from ${name} only what is spent while the plan is unknown`,
    async run(fixture) {
      await fixture.inbox.append(messages(30, () => ({ tenantId: 'a' })))
      for (const [burst, expected, limit = 30] of rounds) {
        const { inbox } = await fixture.another()
        const overrides = () => (burst === 'unknown' ? unknownPlan : hourly(burst))
        const { envelopes } = await inbox.lease(aRequest({ limit, tenantLimits: { ...limits, overrides } }))
        deepStrictEqual(envelopes.length, expected)
        await inbox.settle(succeeded(envelopes))
      }
    },
  })),
  {
    ...common,
    title: 'rejects invalid limits',
    async run({ inbox }) {
      const overrides = [{ a: 2 }, { a: { concurrency: 1.5 } }, { '': {} }, new Map()].map((one) => ({
        overrides: one,
      }))
      for (const tenantLimits of [
        {},
        2,
        null,
        { concurrency: 0 },
        { concurency: 1 },
        hourly(0),
        ...overrides,
      ])
        await rejects(inbox.lease({ ...aRequest(), tenantLimits } as LeaseRequest), 'ARGUMENT_INVALID')
    },
  },
]
