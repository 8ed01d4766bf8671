import { setTimeout } from 'node:timers/promises'
import { isLiteBusError } from '@litebus/core'
import { untilAborted, type ServiceTopology, type TopologyResource } from '@litebus/core/adapter'

/** An object on the broker, with a topology that lists it. */
export interface Planned {
  readonly resource: TopologyResource
  readonly topology: ServiceTopology
}

const limitMs = 60_000
const retries = { attempts: 5, intervalMs: 1000 }

/** The objects of all topologies, once each, in the order of their creation. */
export function plannedOf(topologies: readonly ServiceTopology[]): readonly Planned[] {
  const all = topologies.flatMap((topology) => topology.resources.map((resource) => ({ resource, topology })))
  return [...new Map(all.map((one) => [`${one.resource.kind} ${one.resource.name}`, one])).values()]
}

/** Removes the objects that have `id` in their name, and returns the reason for each that may be left. */
export async function removeAll(
  planned: readonly Planned[],
  id: string,
): Promise<ReadonlyMap<TopologyResource, unknown>> {
  const left = new Map<TopologyResource, unknown>()
  const signal = AbortSignal.timeout(limitMs)
  let open = planned.toReversed()
  for (let attempt = 1; attempt <= retries.attempts && open.length > 0 && !signal.aborted; attempt += 1) {
    if (attempt > 1) await setTimeout(retries.intervalMs)
    for (const one of open) {
      left.delete(one.resource)
      await untilAborted(remove(one, id), signal).catch((error: unknown) => left.set(one.resource, error))
    }
    open = open.filter(({ resource }) => mayPass(left.get(resource)))
  }
  return left
}

/** A stop does not wait for a subscription that is still being opened, so its queue can have a reader a moment longer. */
function mayPass(error: unknown): boolean {
  return isLiteBusError(error, 'TRANSPORT_UNAVAILABLE') || isLiteBusError(error, 'INVALID_OPERATION')
}

async function remove({ resource, topology }: Planned, id: string): Promise<void> {
  if (!resource.name.includes(id))
    throw new Error('its name is not of this run, so other services may use it')
  if (topology.remove === undefined)
    throw new Error('this transport cannot delete objects, because its topology has no remove')
  await topology.remove(resource)
}
