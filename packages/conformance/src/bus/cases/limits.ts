import { deepStrictEqual, ok } from 'node:assert/strict'
import type { InboxStore, TenantLimit } from '@litebus/core'
import type { Lease, NewMessage, TicketQuery, TicketRequest } from '@litebus/core/adapter'
import { aRequest, leaseAll, messages } from '../../store/support.ts'
import { hourMs, type BusCase } from '../support.ts'

const concern = 'limits'
const group = 'ai'

/** No token arrives while a case runs. */
const rateLimit = { max: 10, perMs: 2400 * hourMs, burst: 3 }

async function append(inbox: InboxStore, count: number, more: Partial<NewMessage> = {}): Promise<void> {
  await inbox.append(messages(count).map((message) => ({ ...message, ...more })))
}

/** Leases a new job of the default group. */
async function aJob(inbox: InboxStore, more: Partial<NewMessage> = {}): Promise<Lease> {
  await append(inbox, 1, more)
  const [envelope] = await leaseAll(inbox, {})
  ok(envelope)
  return envelope.lease
}

const waiting = (step: string, key = '', position = 0): TicketRequest => ({ step, key, cost: 1, position })

const starting = (step: string, ofGroup: TenantLimit, ofKey: TenantLimit = {}, key = ''): TicketRequest => ({
  ...waiting(step, key),
  start: { group: { ...ofGroup, paidTokens: 0 }, key: { ...ofKey, paidTokens: 0 } },
})

const read = (inbox: InboxStore, more: Partial<TicketQuery> = {}) =>
  inbox.limits.read({
    ...{ group, after: { high: '', normal: '', low: '' }, maxKeys: 10, maxPerKey: 10 },
    ...{ keys: [], sequences: [], lapsedMs: 0, ...more },
  })

/** Adds a due job to the group `own`, with a reservation in the group `limiting`. */
async function aWokenJob(inbox: InboxStore, own: string, limiting: string): Promise<Lease> {
  await append(inbox, 1, { group: own, tenantId: 'acme' })
  const leases = (await leaseAll(inbox, { group: own })).map(({ lease }) => lease)
  const job = leases.at(-1)
  ok(job)
  await inbox.limits.take(job, limiting, [waiting('a', 'acme')])
  await inbox.release(leases)
  const terms = { version: (await read(inbox, { group: limiting })).version, reserveMs: hourMs }
  ok(await inbox.limits.wake(limiting, [{ sequence: job.sequence, step: 'a' }], terms))
  return job
}

const stepsIn = async (inbox: InboxStore, more?: Partial<TicketQuery>): Promise<string[]> =>
  (await read(inbox, more)).tickets.map(({ step }) => step).sort()

/** The holds and tickets that share the counters of lease calls. */
export const limitCases: readonly BusCase[] = [
  {
    concern,
    title: 'a hold stops the leases of a group under any limit, and only its end or a later hold changes it',
    async run({ storage: { inbox } }) {
      await append(inbox, 2, { group })
      await inbox.limits.hold(group, undefined, hourMs)
      await inbox.limits.hold(group, undefined, 1)
      for (const limits of [
        { rateLimit: { max: 1e6, perMs: 1 } },
        { globalConcurrency: 5 },
        { tenantLimits: { concurrency: 5 } },
      ]) {
        const { envelopes, limitedBy, nextDueInMs = 0 } = await inbox.lease(aRequest({ group, ...limits }))
        deepStrictEqual([envelopes, limitedBy, Math.round(nextDueInMs / hourMs)], [[], 'hold', 1])
      }
      deepStrictEqual(await inbox.limits.take(await aJob(inbox), group, [starting('a', {})]), [false])
      deepStrictEqual(Object.keys((await inbox.limits.holdOf(group, 'any')) ?? {}), ['until'])
      deepStrictEqual(await inbox.limits.holdOf('other'), undefined)
      await inbox.limits.endHolds(group)
      deepStrictEqual((await leaseAll(inbox, { group, rateLimit })).length, 2)
    },
  },
  {
    concern,
    title: 'the hold of a key stops only the messages and steps of that key',
    async run({ storage: { inbox } }) {
      for (const tenantId of ['held', 'free']) await append(inbox, 1, { group, tenantId })
      await inbox.limits.hold(group, 'held', hourMs)
      const leased = await leaseAll(inbox, { group, tenantLimits: { concurrency: 5 } })
      deepStrictEqual(
        leased.map(({ message }) => message.tenantId),
        ['free'],
      )
      const requests = ['held', 'free'].map((key) => starting(key, {}, {}, key))
      deepStrictEqual(await inbox.limits.take(await aJob(inbox), group, requests), [false, true])
      const holds = await Promise.all(
        ['held', 'free', undefined].map((key) => inbox.limits.holdOf(group, key)),
      )
      deepStrictEqual(
        holds.map((hold) => hold?.key),
        ['held', undefined, undefined],
      )
      await inbox.limits.endHolds(group)
      deepStrictEqual(await inbox.limits.holdOf(group, 'held'), undefined)
    },
  },
  {
    concern,
    title: 'a limitKey replaces the tenant in limits and turns, and nowhere else',
    async run({ storage: { inbox } }) {
      const limitKey = 'a "busy" \\ höst'
      await append(inbox, 300, { group, limitKey, tenantId: 'acme' })
      await append(inbox, 2, { group, limitKey })
      await append(inbox, 2, { group, limitKey: 'quiet', tenantId: 'acme', orderingKey: 'k' })
      await append(inbox, 2, { group, tenantId: 'acme', headers: { limitKey } })
      await append(inbox, 2, { group, limitKey: 'held' })
      await inbox.limits.hold(group, 'held', hourMs)
      const request = { group, limit: 2, tenantLimits: { concurrency: 1 } }
      const leased = await leaseAll(inbox, request)
      const keys = leased.map(({ message }) => message.limitKey ?? message.tenantId)
      deepStrictEqual(keys.sort(), [limitKey, 'acme', 'quiet'])
      deepStrictEqual((await inbox.query({ tenants: ['acme'], limit: 1000 })).records.length, 304)
      deepStrictEqual((await inbox.query({ tenants: [limitKey] })).records, [])
      // A requeued message keeps its key.
      const { lease } = leased.find(({ message }) => message.limitKey === 'quiet') ?? {}
      ok(lease)
      await inbox.settle([{ kind: 'deadLettered', lease, category: 'UNKNOWN', code: 'FAILED' }])
      await inbox.requeue({ ids: [lease.id] })
      deepStrictEqual(
        (await leaseAll(inbox, request)).map(({ lease }) => lease.id),
        [lease.id],
      )
    },
  },
  {
    concern,
    title: 'steps and leases take their tokens from the same buckets',
    async run({ storage: { inbox } }) {
      const job = await aJob(inbox)
      await append(inbox, 3, { group, tenantId: 'acme' })
      const costly = { ...starting('a', { rateLimit }, { rateLimit }, 'acme'), cost: 2 }
      deepStrictEqual(await inbox.limits.take(job, group, [costly]), [true])
      deepStrictEqual((await leaseAll(inbox, { group, rateLimit, tenantLimits: { rateLimit } })).length, 1)
      const paid = { ...waiting('d'), start: { group: { rateLimit, paidTokens: 1 }, key: { paidTokens: 0 } } }
      const requests = [starting('b', { rateLimit }), starting('c', {}, { rateLimit }, 'acme'), paid]
      deepStrictEqual(await inbox.limits.take(job, group, requests), [false, false, true])
      deepStrictEqual(await stepsIn(inbox), ['b', 'c'])
    },
  },
  {
    concern,
    title: 'a bucket owes at most one period after its rate is lowered',
    async run({ storage: { inbox } }) {
      const costly = { ...starting('a', { rateLimit: { max: 1000, perMs: hourMs } }), cost: 1000 }
      await inbox.limits.take(await aJob(inbox), group, [costly])
      await append(inbox, 1, { group })
      const { nextDueInMs = 0 } = await inbox.lease(
        aRequest({ group, rateLimit: { max: 10, perMs: hourMs } }),
      )
      deepStrictEqual(Math.round(nextDueInMs / hourMs), 1)
    },
  },
  {
    concern,
    title:
      'steps and leases share the slots, and a step has its slot until it is dropped or its job is released',
    async run({ storage: { inbox } }) {
      const job = await aJob(inbox)
      await append(inbox, 2, { group, tenantId: 'acme' })
      const one = { concurrency: 1 }
      const take = (...steps: string[]) =>
        inbox.limits.take(
          job,
          group,
          steps.map((step) => starting(step, one, one, 'acme')),
        )
      deepStrictEqual(await take('a', 'b'), [true, false])
      deepStrictEqual(await leaseAll(inbox, { group, globalConcurrency: 1 }), [])
      deepStrictEqual(await leaseAll(inbox, { group, tenantLimits: one }), [])
      await inbox.limits.drop(job, 'a')
      deepStrictEqual(await take('b'), [true])
      await inbox.release([job], { delayMs: hourMs })
      deepStrictEqual(await take('c'), undefined)
      deepStrictEqual((await leaseAll(inbox, { group, globalConcurrency: 1, tenantLimits: one })).length, 1)
      const requests = [starting('d', one), starting('e', {}, one, 'acme'), starting('f', {}, one, 'other')]
      deepStrictEqual(await inbox.limits.take(await aJob(inbox), group, requests), [false, false, true])
    },
  },
  {
    concern,
    title: 'the steps of several processes do not exceed a limit together',
    async run(fixture) {
      const { inbox } = fixture.storage
      const { inbox: other } = await fixture.another()
      const jobs = []
      for (const store of [inbox, other, inbox, other, inbox, other])
        jobs.push({ store, lease: await aJob(inbox) })
      const request = starting('a', { concurrency: 2 })
      const started = await Promise.all(
        jobs.map(({ store, lease }) => store.limits.take(lease, group, [request])),
      )
      deepStrictEqual(started.flat().filter(Boolean).length, 2)
    },
  },
  {
    concern,
    title: 'a read returns the oldest tickets of the next keys, and those that it names',
    async run({ storage: { inbox } }) {
      const [old, young, urgent] = [
        await aJob(inbox),
        await aJob(inbox),
        await aJob(inbox, { priority: 'high' }),
      ]
      const many = Array.from({ length: 100 }, (_, n) => waiting(`c young ${String(n)}`, 'c', n))
      await inbox.limits.take(young, group, [
        ...many,
        waiting('a young', 'a'),
        waiting('b young', 'b'),
        waiting('none'),
      ])
      await inbox.limits.take(old, group, [
        waiting('c second', 'c', 1),
        waiting('c first', 'c'),
        waiting('é old', 'é'),
      ])
      await inbox.limits.take(urgent, group, [waiting('urgent', 'b')])
      const query = { after: { high: '', normal: 'b', low: '' }, maxKeys: 3, maxPerKey: 1 }
      deepStrictEqual(await stepsIn(inbox, query), ['c first', 'none', 'urgent', 'é old'])
      deepStrictEqual((await read(inbox, query)).cutAt, { normal: '' })
      const named = await stepsIn(inbox, { ...query, keys: ['b'], sequences: [old.sequence] })
      deepStrictEqual(named, ['b young', 'c first', 'c second', 'none', 'urgent', 'é old'])
      deepStrictEqual((await read(inbox)).cutAt, {})
      deepStrictEqual(await inbox.limits.ticketOf(old.id, 'é old'), { group, key: 'é' })
      deepStrictEqual(
        [await inbox.limits.countTickets(group, 1000), await inbox.limits.countTickets(group, 5)],
        [107, 5],
      )
    },
  },
  {
    concern,
    title:
      'a woken ticket makes its job due and keeps leases from its slot, unless another wake has come first',
    async run({ storage: { inbox } }) {
      const [woken, left] = [await aJob(inbox), await aJob(inbox)]
      for (const job of [woken, left]) await inbox.limits.take(job, group, [waiting('a')])
      await inbox.release([woken, left], { delayMs: hourMs })
      const terms = { version: (await read(inbox)).version, reserveMs: hourMs }
      const wake = ({ sequence }: Lease) => inbox.limits.wake(group, [{ sequence, step: 'a' }], terms)
      deepStrictEqual([await wake(woken), await wake(left)], [true, false])
      deepStrictEqual(
        (await leaseAll(inbox, {})).map(({ lease }) => lease.id),
        [woken.id],
      )
      const { tickets } = await read(inbox)
      deepStrictEqual(
        tickets.filter((one) => (one.reservedForMs ?? 0) > 0).map((one) => one.sequence),
        [woken.sequence],
      )
      await append(inbox, 3, { group })
      deepStrictEqual((await leaseAll(inbox, { group, globalConcurrency: 2 })).length, 1)
    },
  },
  {
    concern,
    title:
      'a request for woken jobs leases only those from behind a backlog, within the limits of their group',
    async run({ storage: { inbox } }) {
      const jobs = [
        await aJob(inbox),
        await aJob(inbox, { orderingKey: 'k' }),
        await aJob(inbox),
        await aJob(inbox),
      ]
      for (const job of jobs) await inbox.limits.take(job, group, [waiting('a')])
      await inbox.release(jobs, { delayMs: hourMs })
      await append(inbox, 5)
      deepStrictEqual(await inbox.limits.findWaiting([group, 'default']), [group])
      const woken = jobs.map(({ sequence }) => sequence)
      const tickets = woken.slice(0, 3).map((sequence) => ({ sequence, step: 'a' }))
      ok(await inbox.limits.wake(group, tickets, { version: (await read(inbox)).version, reserveMs: hourMs }))
      const leaseWoken = async (more = {}) =>
        (await inbox.lease(aRequest({ woken, ...more }))).envelopes.map(({ lease }) => lease.sequence)
      deepStrictEqual(await leaseWoken({ group }), [])
      const first = await leaseWoken({ globalConcurrency: 1 })
      deepStrictEqual(first.length, 1)
      deepStrictEqual(new Set([...first, ...(await leaseWoken())]), new Set(woken.slice(0, 3)))
      deepStrictEqual((await leaseAll(inbox, {})).length, 5)
    },
  },
  {
    concern,
    title: 'a request for woken jobs keeps to the plan of each key, and charges it',
    async run({ storage: { inbox } }) {
      const jobs = []
      for (const limitKey of ['paid', 'paid', 'paid', 'paid', 'free', 'free'])
        jobs.push(await aJob(inbox, { limitKey }))
      for (const job of jobs) await inbox.limits.take(job, group, [waiting('a')])
      await inbox.release(jobs, { delayMs: hourMs })
      const tickets = jobs.map(({ sequence }) => ({ sequence, step: 'a' }))
      ok(await inbox.limits.wake(group, tickets, { version: (await read(inbox)).version, reserveMs: hourMs }))
      const overrides = (key: string) => (key === 'paid' ? { rateLimit } : undefined)
      const tenantLimits = { rateLimit: { ...rateLimit, burst: 1 }, overrides }
      const { envelopes } = await inbox.lease(
        aRequest({ woken: tickets.map(({ sequence }) => sequence), tenantLimits }),
      )
      deepStrictEqual(envelopes.map(({ message }) => message.limitKey).sort(), [
        'free',
        'paid',
        'paid',
        'paid',
      ])
      deepStrictEqual(await leaseAll(inbox, { tenantLimits }), [])
    },
  },
  {
    concern,
    title: 'a step takes over the slots of one that has ended, unless that has lost its lease',
    async run({ storage: { inbox } }) {
      const [first, second] = [await aJob(inbox), await aJob(inbox)]
      const request = starting('a', { concurrency: 1 }, { concurrency: 1 }, 'acme')
      const follow = (lease: Lease, ended: Lease) =>
        inbox.limits.take(lease, group, [{ ...request, follows: { lease: ended, step: 'a' } }])
      await inbox.limits.take(first, group, [request])
      deepStrictEqual(await follow(second, { ...first, generation: '0' }), [false])
      deepStrictEqual(await follow(second, first), [true])
      deepStrictEqual((await read(inbox)).counter.usedSlots, 1)
    },
  },
  ...Object.entries({
    slots: { globalConcurrency: 1 },
    'slots of a key': { tenantLimits: { concurrency: 1 } },
    tokens: { rateLimit: { ...rateLimit, burst: 1 } },
  }).map(([name, limits]): BusCase => ({
    concern,
    title: `if woken jobs of two groups have reserved each other's ${name}, the oldest job is leased`,
    async run({ storage: { inbox } }) {
      const old = await aWokenJob(inbox, 'erp', 'crm')
      await aWokenJob(inbox, 'crm', 'erp')
      await aWokenJob(inbox, 'erp', 'crm')
      deepStrictEqual(await leaseAll(inbox, { group: 'crm', ...limits }), [])
      deepStrictEqual(
        (await leaseAll(inbox, { group: 'erp', ...limits })).map(({ lease }) => lease.id),
        [old.id],
      )
    },
  })),
  {
    concern,
    title: 'a reservation gives way to an older job only if the reservations form a circle',
    async run({ storage: { inbox } }) {
      const leasedIn = async (one: string) =>
        (await leaseAll(inbox, { group: one, globalConcurrency: 1 })).length
      await aWokenJob(inbox, 'erp', 'crm')
      await aWokenJob(inbox, 'shop', 'erp')
      deepStrictEqual(await leasedIn('erp'), 0)
      await aWokenJob(inbox, 'crm', 'shop')
      deepStrictEqual([await leasedIn('crm'), await leasedIn('erp')], [0, 1])
    },
  },
  {
    concern,
    title: 'no ticket outlives its job',
    async run({ storage: { inbox } }) {
      const [done, dead, purged] = [await aJob(inbox), await aJob(inbox), await aJob(inbox)]
      for (const job of [done, dead, purged])
        await inbox.limits.take(job, group, [waiting('a'), waiting('b')])
      await inbox.settle([
        { kind: 'succeeded', lease: done },
        { kind: 'deadLettered', lease: dead, category: 'UNKNOWN', code: 'FAILED' },
      ])
      await inbox.release([purged], { delayMs: hourMs })
      await inbox.purge({ ids: [purged.id] })
      await leaseAll(inbox, {})
      deepStrictEqual(await stepsIn(inbox), [])
    },
  },
]
