/*
 * A model of a backlog of limited steps. It has two properties: the steps never exceed their limit, and they use nine tenths of it.
 * The second needs exact times, which the histories do not have on a database. So the clock of its world has to be held.
 */
import { createBus, defineWorkflow, type BusStorage } from '@litebus/bus'
import {
  defineContract,
  defineHandler,
  defineJob,
  silentLogger as logger,
  type TenantLimit,
} from '@litebus/core'
import { burstOf, uuidV7 } from '@litebus/core/internal'
import { SimulatedProcess } from './process.ts'
import type { World } from './worlds.ts'

export interface LimitUse {
  readonly limit: TenantLimit
  readonly stepMs: number
  readonly instances?: number
  /** Other messages in the group of the workflows. Each is replaced when it ends. */
  readonly others?: { readonly count: number; readonly ms: number }
  /** What each call of the store takes. */
  readonly lagMs?: number
  /** If present, the limit is that of one key, and this many other keys have a step that waits for a token or is held. */
  readonly waitingKeys?: number
  /** The limits of the one tenant of all messages, in the group of the workflows. */
  readonly ofTenant?: TenantLimit
}

export interface LimitVerdict {
  readonly broken: readonly string[]
  /** The part of the limit that was used. */
  readonly share: number
}

const ask = defineJob<number>({ name: 'ask', version: 1 })
const other = defineContract<number>({ name: 'other', version: 1 })
const hourly = { max: 1, perMs: 3_600_000 }
const [warmUpMs, measuredMs] = [2000, 3000]
const storeCalls = 'lease settle release read take wake drop open save checkpoint setCurrent append'.split(
  ' ',
)

export async function judgeLimitUse(world: World, use: LimitUse): Promise<LimitVerdict> {
  const { clock } = world
  const { limit, stepMs, instances = 1, others, lagMs = 0, waitingKeys, ofTenant } = use
  const calls: number[] = []
  const seen = { runs: 0, others: 0, isOver: false }
  const process = new SimulatedProcess(clock, () => undefined)
  const passUntil = async (isDone: () => boolean): Promise<void> => {
    while (!isDone()) await world.pass(10)
  }
  const passFor = (ms: number, end = clock.monotonic() + ms) => passUntil(() => clock.monotonic() >= end)
  async function during(work: Promise<unknown>): Promise<void> {
    let isDone = false
    await Promise.all([work.finally(() => (isDone = true)), passUntil(() => isDone)])
  }
  const handlers = [
    defineWorkflow({
      contract: ask,
      async handle(_, { step }) {
        seen.runs += 1
        const work = () => (calls.push(clock.monotonic()), process.sleep(stepMs))
        await step('call', work, {
          limitsOf: 'ai',
          ...(waitingKeys !== undefined && { limitKey: 'key 5000 is free' }),
        })
      },
    }),
    defineHandler({
      contract: other,
      async handle(n, { send }) {
        await process.sleep((others?.ms ?? 0) * (0.5 + ((n * 37) % 101) / 100))
        seen.others += 1
        if (!seen.isOver) await send(other, n + (others?.count ?? 0))
      },
    }),
  ]
  const ai =
    waitingKeys === undefined
      ? {
          ...(limit.rateLimit && { rateLimit: limit.rateLimit }),
          ...(limit.concurrency && { globalConcurrency: limit.concurrency }),
        }
      : {
          tenantLimits: {
            rateLimit: hourly,
            overrides: { 'key 5000 is free': { rateLimit: { max: 1000, perMs: 1000 }, ...limit } },
          },
        }
  const storages = Array.from({ length: instances }, () => process.connect(world.open('a')))
  const groups = {
    ai: { ...ai, stepsOnly: true },
    ...(ofTenant && { default: { tenantLimits: { concurrency: 1, overrides: () => ofTenant } } }),
  }
  const sent = ofTenant && { tenantId: 'acme' }
  const buses = storages.map((storage) => createBus({ storage, clock, logger, handlers, groups }))
  const [bus] = buses as [(typeof buses)[number]]
  const numbers = (length: number) => Array.from({ length }, (_, message) => ({ message }))
  const perMs = Math.min(
    (limit.concurrency ?? Infinity) / stepMs,
    (limit.rateLimit?.max ?? Infinity) / (limit.rateLimit?.perMs ?? 1),
  )
  const { limits } = bus.storage.inbox
  try {
    await during(Promise.all(buses.map((one) => one.start())))
    if (waitingKeys !== undefined) await storeWaitingKeys(bus.storage, waitingKeys)
    // The hold lets all jobs get their tickets before the first call.
    await limits.hold('ai', undefined, 1000)
    const jobs = Math.ceil(perMs * (warmUpMs + measuredMs + 2500)) + 10
    await during(bus.sendBatch(ask, numbers(jobs), sent))
    await passUntil(() => seen.runs >= jobs)
    if (others !== undefined) await during(bus.sendBatch(other, numbers(others.count), sent))
    for (const name of storeCalls) process.lagMs.set(name, lagMs)
    const latest = clock.monotonic() + 60_000
    await passUntil(() => calls.length > 0 || clock.monotonic() > latest)
    await passFor(warmUpMs)
    const [from, othersBefore] = [clock.monotonic(), seen.others]
    await passFor(measuredMs + stepMs)
    const measured = calls.filter((at) => at >= from)
    const busyMs = calls.reduce(
      (sum, at) => sum + Math.max(0, Math.min(at + stepMs, from + measuredMs) - Math.max(at, from)),
      0,
    )
    const share = limit.rateLimit
      ? measured.length / (perMs * (clock.monotonic() - from))
      : busyMs / (measuredMs * (limit.concurrency ?? 1))
    // The eight slots of an instance would finish this many.
    const othersShare =
      ((seen.others - othersBefore) * (others?.ms ?? 0)) / (8 * instances * (measuredMs + stepMs))
    const broken = [
      exceeds(calls, use) && 'the steps have exceeded their limit',
      share < 0.9 && `the steps have used ${share.toFixed(2)} of their limit`,
      others !== undefined &&
        othersShare < 0.2 &&
        `the other messages have got ${othersShare.toFixed(2)} of the slots`,
    ]
    return { broken: broken.filter((text) => text !== false), share }
  } finally {
    seen.isOver = true
    process.lagMs.clear()
    await during(Promise.all(buses.map((one) => one.stop())))
  }
}

function exceeds(
  calls: readonly number[],
  { limit: { rateLimit, concurrency = Infinity }, stepMs }: LimitUse,
): boolean {
  const mostWithin = (ms: number): number =>
    Math.max(0, ...calls.map((from) => calls.filter((at) => at >= from && at < from + ms).length))
  return (
    mostWithin(stepMs) > concurrency ||
    (rateLimit !== undefined && mostWithin(rateLimit.perMs) > rateLimit.max + burstOf(rateLimit))
  )
}

/** Stores a job in a group of its own, whose steps wait under these keys of the group `ai`. One key in a hundred is held. */
export async function storeWaitingKeys(
  { inbox }: Pick<BusStorage<unknown>, 'inbox'>,
  count: number,
): Promise<void> {
  await inbox.append([
    { id: uuidV7(), group: 'parked', contractName: 'parked', contractVersion: 1, body: Buffer.from('1') },
  ])
  const { envelopes } = await inbox.lease({
    group: 'parked',
    owner: 'model',
    limit: 1,
    leaseMs: hourly.perMs,
    maxAttempts: 5,
  })
  const start = { group: { paidTokens: 0 }, key: { rateLimit: hourly, paidTokens: 0 } }
  for (const { lease } of envelopes)
    for (let first = 0; first < count; first += 100) {
      const keys = Array.from({ length: 100 }, (_, n) => `key ${String(first + n)}`)
      const waiting = keys.map((key) => ({ step: key, key, cost: 1, position: 0 }))
      await inbox.limits.hold('ai', keys[0], hourly.perMs)
      await inbox.limits.take(lease, 'ai', [
        ...waiting.slice(1).map((one) => ({ ...one, start })),
        ...waiting,
      ])
    }
}

const perSecond = (max: number) => ({ rateLimit: { max, perMs: 1000 } })
const backlog = { count: 400, ms: 400 }

/** The situations in which both properties have to hold. */
export const limitUses: readonly (readonly [string, LimitUse])[] = [
  [
    'a rate beside a backlog, on three instances',
    { limit: perSecond(20), stepMs: 20, others: backlog, instances: 3 },
  ],
  ['a concurrency beside a backlog', { limit: { concurrency: 2 }, stepMs: 400, others: backlog }],
  [
    'the rate of a key on a slow store, beside 10,000 others',
    { limit: perSecond(10), stepMs: 20, lagMs: 20, waitingKeys: 10_000 },
  ],
]

/** Further ones, which need nothing else from a storage. */
export const furtherLimitUses: typeof limitUses = [
  ['a rate beside prefetched messages', { limit: perSecond(20), stepMs: 20, others: { count: 40, ms: 100 } }],
  ['a rate beside slow handlers', { limit: perSecond(10), stepMs: 20, others: { count: 100, ms: 2000 } }],
  ['a high rate on a slow store', { limit: perSecond(50), stepMs: 20, lagMs: 20 }],
  ['a rate for which the steps need most slots', { limit: perSecond(10), stepMs: 400, others: backlog }],
  ['a concurrency for short steps', { limit: { concurrency: 2 }, stepMs: 100, others: backlog }],
  [
    'a concurrency on three instances',
    { limit: { concurrency: 3 }, stepMs: 400, others: backlog, instances: 3 },
  ],
  ['a concurrency on a slow store', { limit: { concurrency: 2 }, stepMs: 1500, lagMs: 20 }],
  [
    'a rate beside a backlog of their tenant, which has a plan',
    { limit: perSecond(10), stepMs: 20, others: backlog, ofTenant: { concurrency: 100 } },
  ],
  [
    'a concurrency for steps that last 20 calls of the store',
    { limit: { concurrency: 2 }, stepMs: 400, lagMs: 20 },
  ],
  ['a larger concurrency for such steps', { limit: { concurrency: 5 }, stepMs: 400, lagMs: 20 }],
  [
    'a rate beside a backlog that keeps their tenant at its limit',
    { limit: perSecond(10), stepMs: 20, others: backlog, ofTenant: { concurrency: 6 } },
  ],
  [
    'the concurrency of a key beside 1,000 others',
    { limit: { concurrency: 1 }, stepMs: 300, waitingKeys: 1000, others: backlog },
  ],
]
