/*
 * A delivery must not pass the wrapped ones of its tenant, which another instance may have stored. Searching home before each
 * write would be too slow, so each wrapping increments a counter there, and a search is repeated only after a change.
 */
import { createHash } from 'node:crypto'
import type { MessageStore, InboxStore } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import type { BusPlan } from '../plan/plan.ts'
import { unplacedContract, waitingInHome } from './wrapped-delivery.ts'

/** How long an instance relies on the counters that it has read. */
const maxAgeMs = 250
/** Tenants share this many counters. All releases have to agree on it. */
const counterCount = 32
/** A count is reused for this multiple of its duration, so that a large backlog is not counted all the time. */
const reuse = { factor: 10, maxMs: 1000 }
/** For this long after any wrapping, all instances search before each write, so further wrappings need not wait for them. */
const busyMs = 4000

/** The tenants that have wrapped deliveries in home. */
export interface UnplacedTenants {
  /** Call it after storing such deliveries, and before their ack. Resolves when no instance can miss them, which takes a while unless it is urgent. */
  announce(tenants: readonly string[], isUrgent: boolean): Promise<void>
  /** Those of the given tenants that have any. */
  among(tenants: readonly string[]): Promise<ReadonlySet<string>>
  /** Their recent number, by tenant. */
  counts(): Promise<Counters>
}

type Counters = ReadonlyMap<string, number>

interface Reading {
  readonly counters: Counters
  readonly isBusy: boolean
}

function counterOf(tenantId: string): string {
  return `wrapped-${String(createHash('sha256').update(tenantId).digest().readUInt8() % counterCount)}`
}

/** Creates the view of one bus, from the plan of home. */
export function createUnplacedTenants<TTransaction>({
  storage: {
    given: { inbox },
    streams: notes,
  },
  options: { clock },
}: BusPlan<TTransaction>): UnplacedTenants {
  const store = completeRecord(inbox)
  const stream = unplacedContract.name
  let latest: { readonly at: number; readonly reading: Promise<Reading> } | undefined
  /** The last count, with the counters that were read before it. */
  let known: { readonly counters: Counters; readonly counts: Counters; readonly until: number } = {
    counters: new Map(),
    counts: new Map(),
    until: -Infinity,
  }
  let counting: Promise<void> | undefined
  /** Until then, the announcements of this instance keep all instances searching. */
  let busyUntil = -Infinity

  const read = async (): Promise<Reading> => {
    const own = (await notes.list()).filter((note) => note.stream === stream)
    return {
      counters: new Map(own.map(({ fact, value }) => [fact, value])),
      isBusy: own.some(({ ageMs }) => ageMs < busyMs),
    }
  }
  const recentReading = (): Promise<Reading> => {
    const now = clock.monotonic()
    // Half the time allows for timers that fire early.
    if (latest === undefined || now - latest.at > maxAgeMs / 2) latest = { at: now, reading: read() }
    return latest.reading
  }
  const count = async (counters: Counters): Promise<void> => {
    const startedAt = clock.monotonic()
    const counts = await store.countUnplaced()
    const now = clock.monotonic()
    known = { counters, counts, until: now + Math.min(reuse.maxMs, reuse.factor * (now - startedAt)) }
  }
  const hasChanged = (counters: Counters, name: string): boolean =>
    counters.get(name) !== known.counters.get(name)
  const counts: UnplacedTenants['counts'] = async () => {
    const { counters } = await recentReading()
    const mayDiffer = known.counts.size > 0 || [...counters.keys()].some((name) => hasChanged(counters, name))
    if (mayDiffer && clock.monotonic() >= known.until)
      await (counting ??= count(counters).finally(() => (counting = undefined)))
    return known.counts
  }
  return {
    counts,
    async announce(tenants, isUrgent) {
      const startedAt = clock.monotonic()
      await Promise.all(
        [...new Set(tenants.map(counterOf))].map(async (fact) => notes.add({ stream, fact, value: 1 })),
      )
      if (!isUrgent || clock.monotonic() >= busyUntil) await sleep(clock, maxAgeMs)
      busyUntil = startedAt + busyMs / 2
    },
    async among(tenants) {
      if (tenants.length === 0) return new Set()
      const { counters, isBusy } = await recentReading()
      if (counters.size === 0) return new Set()
      const doubtful = [...new Set(tenants)].filter(
        (one) => isBusy || known.counts.has(one) || hasChanged(counters, counterOf(one)),
      )
      if (doubtful.length === 0) return new Set()
      // Lets later calls do without the search.
      if (!isBusy) await counts()
      return new Set(await store.findUnplaced(doubtful))
    },
  }
}

/** A store without these queries lists its rows. */
function completeRecord(inbox: Pick<InboxStore, 'query' | 'partition'>) {
  return {
    countUnplaced: () => inbox.partition?.countUnplaced?.() ?? countByQuery(inbox),
    findUnplaced: async (tenants: readonly string[]): Promise<Iterable<string>> =>
      (await inbox.partition?.findUnplaced?.(tenants)) ?? (await countByQuery(inbox)).keys(),
  }
}

async function countByQuery(inbox: Pick<MessageStore, 'query'>): Promise<Counters> {
  const counts = new Map<string, number>()
  let after: string | undefined
  do {
    const { records, next } = await inbox.query(
      {
        ...waitingInHome,
        limit: 1000,
        ...(after !== undefined && { after }),
      },
      { skipBodies: true },
    )
    for (const {
      message: { tenantId = '' },
    } of records)
      counts.set(tenantId, (counts.get(tenantId) ?? 0) + 1)
    after = next
  } while (after !== undefined)
  return counts
}
