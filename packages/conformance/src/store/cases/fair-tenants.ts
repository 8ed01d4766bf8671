import { deepStrictEqual, ok } from 'node:assert/strict'
import {
  aMessage,
  aRequest,
  at,
  idsOf,
  leaseSoon,
  messages,
  only,
  succeeded,
  withAndWithoutKeys,
  type StoreCase,
} from '../support.ts'

const common: Pick<StoreCase, 'concern'> = {
  concern: 'fair tenants',
}

const request = aRequest({ fairTenants: true, limit: 10 })

/** With `fairTenants`, the tenants of a group take turns. */
export const fairTenantCases: readonly StoreCase[] = [
  ...withAndWithoutKeys((keyOf) => ({
    ...common,
    title: "leases a new message within two batches behind another tenant's backlog",
    async run({ inbox }) {
      await inbox.append(messages(500, (index) => ({ tenantId: 'm', ...keyOf(index) })))
      for (const tenant of [{ tenantId: 'z' }, { tenantId: 'a' }, {}, { tenantId: 'z' }]) {
        for (const key of [{}, { orderingKey: 'k' }]) {
          const urgent = aMessage({ ...tenant, ...key })
          await inbox.append([urgent])
          const leased = [
            ...(await inbox.lease(request)).envelopes,
            ...(await inbox.lease(request)).envelopes,
          ]
          ok(idsOf(leased).includes(urgent.id), `expected the message with ${JSON.stringify([tenant, key])}`)
          await inbox.settle(succeeded(leased))
        }
      }
    },
  })),
  ...withAndWithoutKeys((keyOf) => ({
    ...common,
    title: 'gives tenants equal turns when a batch has one message',
    async run({ inbox }) {
      for (const tenantId of ['a', 'b', 'c'])
        await inbox.append(messages(20, (index) => ({ tenantId, ...keyOf(index) })))
      for (const [filter, expected] of [
        [{}, 'aabbcc'],
        [{ tenants: ['c', 'a'] }, 'aaaccc'],
      ] as const) {
        const turns: unknown[] = []
        while (turns.length < 6) {
          const { envelopes } = await inbox.lease({ ...request, ...filter, limit: 1 })
          turns.push(only(envelopes).message.tenantId)
          await inbox.settle(succeeded(envelopes))
        }
        deepStrictEqual(turns.sort().join(''), expected)
      }
    },
  })),
  {
    ...common,
    title: 'keeps key order, and reports an empty queue only after the last message',
    async run({ inbox }) {
      const written = messages(600, (index) => ({
        tenantId: at(['a', 'b', 'a', 'cc', 'a'], index % 5),
        ...(index % 7 === 0 ? {} : { orderingKey: String(index % 23) }),
      }))
      await inbox.append(written)
      for (let calls = 0; written.length > 0; calls += 1) {
        const { envelopes, more } = await inbox.lease({ ...request, maxPerKey: 2 })
        ok(calls < 600 && (more || envelopes.length > 0), 'expected the remaining messages')
        for (const { message } of envelopes) {
          const head = written.findIndex(({ id, tenantId, orderingKey }) =>
            orderingKey === undefined
              ? id === message.id
              : tenantId === message.tenantId && orderingKey === message.orderingKey,
          )
          deepStrictEqual(only(written.splice(head, 1)).id, message.id)
        }
        await inbox.settle(succeeded(envelopes))
      }
    },
  },
  ...withAndWithoutKeys((keyOf) => ({
    ...common,
    title: "recovers a tenant's message from lost leases, and isolates it after two",
    async run(fixture) {
      await fixture.inbox.append([aMessage({ tenantId: 'a', ...keyOf(0) })])
      for (const attempt of [1, 2, 3]) {
        const leased = only((await leaseSoon(fixture, fixture.inbox, { ...request, leaseMs: 50 })).envelopes)
        deepStrictEqual(
          [leased.attempt, leased.lostLeases ?? 0, leased.suspect],
          [attempt, attempt - 1, attempt === 3],
        )
      }
    },
  })),
]
