import { StoreUnavailableError, systemClock as clock } from '@litebus/core'
import { type PartitionPlace, withTimeout } from '@litebus/core/adapter'
import type { OperationsStorage } from '../storage.ts'

/** A read waits this long to learn whether a partition answers. Its own query may then take longer. */
const probeLimitMs = 5000
/** A recorded place is trusted for this long. */
const trustMs = 1000

interface Probe {
  readonly place: Promise<PartitionPlace | undefined>
  expiresAt: number
}

/** All views of a storage share them. */
const probes = new WeakMap<OperationsStorage, Probe>()

async function readPlace({ inbox }: OperationsStorage): Promise<PartitionPlace | undefined> {
  return inbox.partition?.read()
}

function probe(storage: OperationsStorage): Probe['place'] {
  const startedAt = clock.monotonic()
  const known = probes.get(storage)
  if (known !== undefined && startedAt < known.expiresAt) return known.place
  const late = new StoreUnavailableError(`There was no answer within ${String(probeLimitMs / 1000)} s`)
  const next = {
    place: withTimeout(readPlace(storage), { clock, limitMs: probeLimitMs, onLate: () => late }),
    expiresAt: Infinity,
  }
  probes.set(storage, next)
  next.place.then(
    (place) => (next.expiresAt = place === undefined ? 0 : clock.monotonic() + trustMs),
    // Otherwise each query of a page would wait for a silent server.
    (error: unknown) => (next.expiresAt = error === late ? clock.monotonic() + 2 * probeLimitMs : 0),
  )
  return next.place
}

/**
 * The partitions that cannot be used, with the cause: they do not answer, their database is another one, or the others know
 * them while `stores` lacks them. `isPatient` asks anew, and waits as long as the storage does.
 */
export async function findUnavailable(
  stores: ReadonlyMap<string, OperationsStorage>,
  isPatient: boolean,
): Promise<Map<string, unknown>> {
  const faults = new Map<string, unknown>()
  const places = new Map<string, PartitionPlace | undefined>()
  const refuse = (name: string, fault: string): unknown => faults.set(name, new StoreUnavailableError(fault))
  await Promise.all(
    [...stores].map(([name, storage]) =>
      (isPatient ? readPlace : probe)(storage).then(
        (place) => places.set(name, place),
        (error: unknown) => faults.set(name, error),
      ),
    ),
  )
  const recorded = new Set([...places.values()].flatMap((place) => place?.partitions ?? []))
  for (const [name, place] of places)
    if (place === undefined ? recorded.has(name) : place.name !== name)
      refuse(
        name,
        `expected its database, found ${place ? `that of partition ${place.name}` : 'one that is no partition'}: check its connection; a copy needs litebus partitions split`,
      )
  for (const name of recorded)
    if (!stores.has(name))
      refuse(
        name,
        'expected it among the partitions of the storage, found it only in the records of the others: add it',
      )
  return faults
}
