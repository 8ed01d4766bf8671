/*
 * A delivery must not pass the wrapped ones of its tenant, which another instance may have stored. Searching home before each
 * write would be too slow, so each wrapping increments a counter there, and a search is repeated only after a change.
 */
import { createHash } from 'node:crypto'
import { sleep } from '@litebus/core/adapter'
import type { BusPlan } from '../plan.ts'
import { unplacedContract, unplacedGroup } from './unplaced.ts'

/** How long an instance relies on the counters that it has read. */
const maxAgeMs = 250
/** Tenants share this many counters. All releases have to agree on it. */
const counterCount = 32
const maxRemembered = 10_000

/** The tenants that have wrapped deliveries in home. */
export interface UnplacedTenants {
  /** Call it after storing such deliveries, and before their ack. Resolves when no instance can miss them. */
  announce(tenants: readonly string[]): Promise<void>
  /** Those of the given tenants that have any. */
  among(tenants: readonly string[]): Promise<ReadonlySet<string>>
}

type Counters = ReadonlyMap<string, number>

function counterOf(tenantId: string): string {
  return `wrapped-${String(createHash('sha256').update(tenantId).digest().readUInt8() % counterCount)}`
}

/** Creates the view of one bus, from the plan of home. */
export function createUnplacedTenants<TTransaction>({
  storage: { inbox, streams: notes },
  options: { clock },
}: BusPlan<TTransaction>): UnplacedTenants {
  const stream = unplacedContract.name
  let latest: { readonly at: number; readonly counters: Promise<Counters> } | undefined
  /** The counters before the last search that found no wrapped delivery at all. */
  let whenEmpty: Counters = new Map()
  /** The counter of a tenant before the last search that found none of its own. */
  const whenClear = new Map<string, number | undefined>()

  const read = async (): Promise<Counters> => {
    const all = (await notes?.list()) ?? []
    return new Map(all.filter((note) => note.stream === stream).map(({ fact, value }) => [fact, value]))
  }
  const findOne = async (tenants?: readonly string[]): Promise<string | undefined> => {
    const { records } = await inbox.query(
      {
        groups: [unplacedGroup],
        states: ['awaiting', 'leased', 'retryScheduled'],
        ...(tenants && { tenants }),
        limit: 1,
      },
      { skipBodies: true },
    )
    return records[0]?.message.tenantId
  }
  const search = async (doubtful: Set<string>, counters: Counters): Promise<Set<string>> => {
    const found = new Set<string>()
    let tenantId = await findOne()
    if (tenantId === undefined) whenEmpty = counters
    while (tenantId !== undefined) {
      if (doubtful.delete(tenantId)) found.add(tenantId)
      tenantId = doubtful.size === 0 ? undefined : await findOne([...doubtful])
    }
    if (whenClear.size > maxRemembered) whenClear.clear()
    for (const clear of doubtful) whenClear.set(clear, counters.get(counterOf(clear)))
    return found
  }
  return {
    async announce(tenants) {
      for (const fact of new Set(tenants.map(counterOf))) await notes?.add({ stream, fact, value: 1 })
      await sleep(clock, maxAgeMs)
    },
    async among(tenants) {
      if (tenants.length === 0) return new Set()
      const now = clock.monotonic()
      // Half the time allows for timers that fire early.
      if (latest === undefined || now - latest.at > maxAgeMs / 2) latest = { at: now, counters: read() }
      const counters = await latest.counters
      if (counters.size === 0) return new Set()
      const doubtful = tenants.filter((tenantId) => {
        const counter = counterOf(tenantId)
        const value = counters.get(counter)
        return value !== whenEmpty.get(counter) && value !== whenClear.get(tenantId)
      })
      return doubtful.length === 0 ? new Set() : search(new Set(doubtful), counters)
    },
  }
}
