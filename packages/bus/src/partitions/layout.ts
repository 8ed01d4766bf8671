/* Compares the configured partitions with what their stores have recorded. */
import { isLiteBusError, OptionsError, type Clock } from '@litebus/core'
import {
  type ControlLog,
  type PartitionPlace,
  type PartitionRecord,
  inFreshContext,
  withTimeoutOr,
} from '@litebus/core/adapter'
import type { BusStorage } from '../plan/bus-options.ts'
import { changedMapping, entryOf, type Directory } from './directory.ts'

const pageSize = 5000
/** Of all partitions together. A change in the mapping of any other tenant is noticed at the next full check. */
const maxRemembered = 100_000
/** How long one partition waits for the answers of the others. */
const patienceMs = 5000

/** The checks of one bus. Each throws an OptionsError if the configuration contradicts a store. */
export interface Layout {
  /** Runs `prepare`, checks the store, and records its place if it has none. Call it for all partitions at once. */
  open(name: string, prepare: () => Promise<unknown>): Promise<void>
  /** Checks that a store is this partition, without opening it or recording anything. */
  verify(name: string): Promise<void>
  /** Checks an open store again: with `withinMs`, only the tenants that are that new. */
  recheck(name: string, withinMs?: number): Promise<void>
  /** Whether a store has passed its checks. */
  isOpen(name: string): boolean
  /** Whether no tenant of a partition is known, to home or to this process. */
  isVacant(name: string): boolean
  /** If a tenant is mapped away from its recorded partition, reads whether that has forgotten it. Returns a promise only then. */
  readonly followMove: (tenantId: string | undefined) => Promise<unknown> | undefined
  /** Resolves when the other stores have been told of the first write to a partition. */
  flush(): Promise<unknown>
}

/** Tells each store which partition it is, so that it refuses writes to another database. */
export function bindLayout<TTransaction>(
  stores: ReadonlyMap<string, BusStorage<TTransaction>>,
  directory: Directory,
  clock: Clock,
): Layout {
  const { home } = directory
  const records = new Map<string, PartitionRecord>()
  for (const [name, { inbox }] of stores) {
    if (inbox.partition === undefined)
      throw refusal(
        `expected a storage that can be partition ${name}, found one without inbox.partition; use postgresStorage`,
      )
    inbox.partition.bind(name, (tenantId) => {
      const holds = directory.find(tenantId) === name
      if (holds) noteWrite(name)
      return holds
    })
    records.set(name, inbox.partition)
  }
  const places = new Map<string, PartitionPlace>()
  const reachable = new Set<string>()
  /** The partitions whose tenants have agreed with the mapping. Only these learn of each other. */
  const accepted = new Set<string>()
  /** The partitions to which this process has written a tenant. */
  const written = new Set<string>()
  const inspections = new Map<string, Promise<unknown>>()
  const briefly = (work: Promise<unknown>): Promise<unknown> =>
    withTimeoutOr(
      work.catch((error: unknown) => error),
      { clock, limitMs: patienceMs },
      undefined,
    )

  const adopt = (name: string, place: PartitionPlace | undefined): void => {
    if (place === undefined) return
    const fault = placeFault(place, { name, home, partitions: [...stores.keys()] })
    if (fault !== undefined) throw refusal(fault)
    places.set(name, place)
  }
  const checkTenants = async (name: string, withinMs?: number): Promise<void> => {
    const remembered =
      (withinMs === undefined ? undefined : directory.recorded.get(name)) ?? new Set<string>()
    const share = maxRemembered / stores.size
    let fault: string | undefined
    let page: readonly string[] = []
    do {
      page = await entryOf(records, name).tenants({ after: page.at(-1), limit: pageSize, withinMs })
      for (const tenantId of page) {
        const mapped = directory.mapped(tenantId) ?? name
        if (mapped !== name) fault ??= changedMapping(tenantId, name, mapped)
        if (remembered.size < (mapped === name ? share : 2 * share)) remembered.add(tenantId)
      }
    } while (page.length === pageSize)
    directory.recorded.set(name, remembered)
    if (fault !== undefined) throw refusal(fault)
    accepted.add(name)
  }
  const inspect = async (name: string, withinMs?: number): Promise<void> => {
    const place = await entryOf(records, name).read()
    try {
      adopt(name, place)
    } finally {
      if (places.has(name)) await checkTenants(name, withinMs)
    }
  }
  /** Tells a store about the partitions that have recorded their place, or their first tenant, since. */
  const complete = async (name: string): Promise<void> => {
    const partitions = [...accepted]
    const isVacant = (other: string): boolean =>
      other !== name && other !== home && !written.has(other) && entryOf(directory.recorded, other).size === 0
    const known = entryOf(places, name)
    const isNews = (other: string): boolean =>
      !known.partitions.includes(other) || (known.vacant?.includes(other) === true && !isVacant(other))
    if (!partitions.some(isNews)) return
    const vacant = partitions.filter(isVacant)
    adopt(name, await entryOf(records, name).record({ name, home, partitions, vacant }))
  }
  const completeAll = (): Promise<unknown> =>
    Promise.all([...accepted].map((name) => briefly(complete(name))))
  const announcements = new Map<string, Promise<unknown>>()
  /** The write does not wait for the other stores, which may be down. The next write or check then tells them. */
  const noteWrite = (name: string): void => {
    written.add(name)
    if (announcements.has(name) || ![...places.values()].some(({ vacant }) => vacant?.includes(name))) return
    announcements.set(
      name,
      inFreshContext(completeAll).finally(() => announcements.delete(name)),
    )
  }
  const join = async (name: string): Promise<void> => {
    // A refused configuration must record nothing, or the previous one would be refused as well.
    for (const result of await Promise.all([...inspections.values()].map(briefly)))
      if (isLiteBusError(result, 'OPTIONS_INVALID')) throw result
    // The tenants of a former single store are known only once it has joined, and the others may be copies of it.
    if (name !== home && reachable.has(home)) await joinOnce(home)
    const record = entryOf(records, name)
    const witness = [...places.values()].find(({ partitions }) => partitions.includes(name))
    // Another instance may have recorded it meanwhile.
    if (witness !== undefined && (await record.read()) === undefined) throw noPartition(name, witness)
    const [model = home] = places.has(home) ? [] : places.keys()
    if (witness === undefined && model !== name && reachable.has(model))
      await copyControl(entryOf(stores, model).control, entryOf(stores, name).control)
    adopt(name, await record.record({ name, home, partitions: [name] }))
    await checkTenants(name)
  }
  const joins = new Map<string, Promise<void>>()
  const joinOnce = async (name: string): Promise<void> => {
    if (accepted.has(name)) return
    const joining = joins.get(name) ?? join(name).finally(() => joins.delete(name))
    joins.set(name, joining)
    await joining
  }
  const moves = new Map<string, Promise<unknown>>()
  const readMove = async (tenantId: string, former: string): Promise<void> => {
    if ((await entryOf(records, former).stateOf?.(tenantId)) === 'notFound')
      directory.recorded.get(former)?.delete(tenantId)
  }
  return {
    isOpen: (name) => accepted.has(name),
    isVacant(name) {
      const { partitions = [name], vacant = [] } = places.get(home) ?? {}
      return !written.has(name) && (vacant.includes(name) || !partitions.includes(name))
    },
    followMove(tenantId) {
      if (typeof tenantId !== 'string' || tenantId === '') return undefined
      const former = directory.formerOf(tenantId)
      if (former === undefined) return undefined
      if (!moves.has(tenantId))
        moves.set(tenantId, briefly(readMove(tenantId, former).finally(() => moves.delete(tenantId))))
      return moves.get(tenantId)
    },
    async open(name, prepare) {
      const inspection = prepare().then(async () => {
        await inspect(name)
        reachable.add(name)
      })
      inspections.set(name, inspection)
      await inspection
      await joinOnce(name)
      await completeAll()
    },
    async verify(name) {
      const place = await entryOf(records, name).read()
      const fault = place && placeFault(place, { name, home, partitions: [...stores.keys()] })
      if (fault !== undefined) throw refusal(fault)
      for (const other of place === undefined ? records.values() : []) {
        const witness = await other.read()
        if (witness?.partitions.includes(name) === true) throw noPartition(name, witness)
      }
    },
    async recheck(name, withinMs) {
      await inspect(name, withinMs)
      await complete(name)
    },
    flush: () => Promise.all(announcements.values()),
  }
}

function refusal(fault: string): Error {
  return new OptionsError('partitions', [fault])
}

function noPartition(name: string, witness: PartitionPlace): Error {
  return refusal(
    `expected the database of partition ${name}, which partition ${witness.name} has recorded, found one that is no partition; correct its connection, or restore it`,
  )
}

function placeFault(found: PartitionPlace, { name, home, partitions }: PartitionPlace): string | undefined {
  if (found.name !== name)
    return `expected the database of partition ${name}, found that of ${found.name}; correct its connection or, if it is a copy, run litebus partitions split`
  if (found.home !== home)
    return `expected home to be ${found.home}, as partition ${name} has recorded, found ${home}; restore the option`
  // The previous release has to be able to restart while the next one adds a partition.
  const missing = found.partitions.filter(
    (other) => ![...partitions, ...(found.vacant ?? [])].includes(other),
  )
  return missing.length === 0
    ? undefined
    : `expected all partitions that ${name} has recorded, found none named ${missing.join(' or ')}; add it to partitions or, if it has no tenants, run litebus partitions remove`
}

/** A new partition starts under the pauses and limits that operators have set for the service. */
async function copyControl(from: ControlLog, to: ControlLog): Promise<void> {
  for (const pause of await from.pauses()) await to.record(pause)
  for (const change of await from.limits.current()) await to.limits.record(change, change.override ?? {})
}
