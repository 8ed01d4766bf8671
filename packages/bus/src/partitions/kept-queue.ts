/*
 * Leases order only the deliveries of one ordering key. So whichever is leased first forwards the backlog of its partition from
 * the front. Instances need no lock for that: all write in the same order, and the partition skips what it has.
 */
import { isLiteBusError, type MessageStore, type StoredMessage, type WriteItem } from '@litebus/core'
import { isStoreOutage } from '@litebus/core/internal'
import { unwrapStored, waitingInHome } from './wrapped-delivery.ts'

/** `behind`: older ones are left. `alone`: it or an older one of its tenant cannot go this way, so its handler has to write it. */
type Outcome = 'forwarded' | 'behind' | 'alone'

/** Forwards the oldest deliveries that home has for one partition, and tells what has become of the given one. */
type KeptQueue = (id: string, tenantId: string) => Promise<Outcome>

interface QueueParts {
  readonly home: Pick<MessageStore, 'query' | 'purge'>
  /** The tenants of the partition that have recently had deliveries in home. */
  readonly tenants: () => Promise<readonly string[]>
  readonly write: (items: readonly WriteItem[]) => Promise<unknown>
}

interface Round {
  readonly outcomes: Map<string, Outcome>
  /** The tenants whose next delivery is left to its handler. */
  readonly stopped: Set<string>
}

const rowsPerRound = 1000
const rowsPerWrite = 64

/** Creates the queue of a partition. */
export function createKeptQueue({ home, tenants, write }: QueueParts): KeptQueue {
  /** Of the last round. A leased row cannot be deleted, so its handler looks it up here. */
  let known: ReadonlyMap<string, Outcome> = new Map()
  let running: Promise<Round> | undefined
  const asking = new Set<string>()

  const pass = async (rows: readonly StoredMessage[], round: Round): Promise<void> => {
    const stopped = new Set(round.stopped)
    const items = new Map<string, WriteItem>()
    for (const row of rows) {
      const item = stopped.has(row.tenantId ?? '') ? undefined : unwrapStored(row)
      if (item === undefined) stopped.add(row.tenantId ?? '')
      else items.set(row.id, item)
    }
    try {
      if (items.size > 0) await write([...items.values()])
      for (const id of items.keys()) round.outcomes.set(id, 'forwarded')
      for (const tenantId of stopped) round.stopped.add(tenantId)
    } catch (error) {
      if (isStoreOutage(error) || isLiteBusError(error, 'DUPLICATE_IN_FLIGHT')) throw error
      for (const row of rows)
        if (rows.length > 1) await pass([row], round)
        // It becomes a dead letter, which blocks nothing.
        else if (isLiteBusError(error, 'IDEMPOTENCY_CONFLICT')) round.outcomes.set(row.id, 'alone')
        else round.stopped.add(row.tenantId ?? '')
    }
  }
  /** Reads one page from the front: a second page could have a row whose predecessor committed after the first. */
  const passFront = async (selected: readonly string[], round: Round): Promise<void> => {
    const front = await home.query(
      { ...waitingInHome, tenants: selected, limit: rowsPerRound },
      { skipBodies: true },
    )
    const left = front.records.map(({ message }) => message.id)
    while (left.length > 0) {
      const ids = left.splice(0, rowsPerWrite)
      const { records } = await home.query({ ...waitingInHome, ids, limit: rowsPerWrite })
      await pass(
        records.map(({ message }) => message),
        round,
      )
      const forwarded = ids.filter((id) => round.outcomes.get(id) === 'forwarded')
      if (forwarded.length > 0) await home.purge({ ids: forwarded })
    }
  }
  const runRound = async (): Promise<Round> => {
    const round: Round = { outcomes: new Map(), stopped: new Set() }
    const others = await tenants()
    let selected = [...new Set([...asking, ...others])].slice(0, rowsPerRound)
    asking.clear()
    while (selected.length > 0) {
      await passFront(selected, round)
      // The rows of stopped tenants may have filled the page.
      const rest = selected.filter((tenantId) => !round.stopped.has(tenantId))
      selected = rest.length < selected.length ? rest : []
    }
    known = round.outcomes
    return round
  }
  return async (id, tenantId) => {
    // It may have begun before this delivery was stored.
    await running
    const outcome = known.get(id)
    if (outcome !== undefined) return outcome
    asking.add(tenantId)
    const { outcomes, stopped } = await (running ??= runRound().finally(() => (running = undefined)))
    return outcomes.get(id) ?? (stopped.has(tenantId) ? 'alone' : 'behind')
  }
}
