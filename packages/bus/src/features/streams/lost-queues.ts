import { isLiteBusError } from '@litebus/core'
import type { Finding, ServiceDescription, ServiceTopology, StreamNotes } from '@litebus/core/adapter'
import { isMissingResource } from '@litebus/core/internal'
import { valuesOf, type BusPlan } from '../../plan/plan.ts'
import { isAcknowledged, readFacts, reportMs, type Facts } from './notes.ts'

/** A subscription of the service, or a command queue that it reads or sends to. */
interface Queue {
  readonly name: string
  readonly receiver: string
  /** The stream of a subscription. */
  readonly stream?: string
}

/** Reports the queues that have disappeared with their messages. All instances share the reports through the notes. */
export interface LostQueues {
  /** Records those that have existed and are missing now. Call it before they are created again. */
  findMissing(): Promise<void>
  /** Records that all exist. */
  noteExisting(): Promise<void>
  /** Records those that the transport has recreated, and describes the losses that are not acknowledged. */
  check(): Promise<Finding[]>
}

/** Creates the reports of one service. */
export function createLostQueues<TTransaction>(
  { subscribed, commands, options: { service = '', transport } }: BusPlan<TTransaction>,
  topology: ServiceTopology,
  notes: StreamNotes,
): LostQueues {
  const receivers = valuesOf(commands, 'receiver').concat(topology.commandSource === undefined ? [] : service)
  const queues: readonly Queue[] = [
    ...subscribed.map((stream, index) => ({
      name: topology.eventSources[index] ?? stream,
      receiver: service,
      stream,
    })),
    ...receivers.map((receiver) => ({ name: topology.commandRoute(receiver).destination, receiver })),
  ]
  const read = async (): Promise<ReadonlyMap<string, Facts>> =>
    queues.length === 0 ? new Map() : readFacts(notes)
  const unrecorded = new Set<string>()

  return {
    async findMissing() {
      const facts = await read()
      const known = queues.filter(({ name, stream }) =>
        stream === undefined
          ? facts.get(name)?.existed !== undefined
          : facts.get(stream)?.subscribed?.value === 1,
      )
      if (known.length === 0 || !(await lacksObject(topology))) return
      // A mismatch names only the first missing object.
      for (const queue of known)
        if (await lacksObject(transport?.topologyOf?.(describeOnly(queue, service))))
          await notes.set({ stream: queue.name, fact: 'missing', value: 1 })
    },
    async noteExisting() {
      for (const { name, stream } of queues)
        if (stream === undefined) await notes.set({ stream: name, fact: 'existed', value: 1 })
    },
    async check() {
      for (const name of topology.takeRecreated?.() ?? []) unrecorded.add(name)
      for (const { name } of queues.filter((queue) => unrecorded.has(queue.name))) {
        await notes.set({ stream: name, fact: 'missing', value: 1 })
        unrecorded.delete(name)
      }
      const facts = await read()
      return queues.flatMap((queue) => {
        const own = facts.get(queue.name)
        return (['missing', 'diverted'] as const)
          .filter((loss) => (own?.[loss]?.ageMs ?? Infinity) < reportMs && !isAcknowledged(own, loss))
          .map((loss) => findingOf(queue, service, loss))
      })
    },
  }
}

function describeOnly({ stream, receiver }: Queue, service: string): ServiceDescription {
  const nothing = { service, publishes: [], subscribes: [], sendsTo: [], receivesCommands: false }
  return stream === undefined
    ? { ...nothing, sendsTo: [receiver] }
    : { ...nothing, subscribes: [{ stream, contracts: [] }] }
}

/** A missing permission or a conflicting setting is no loss. An outage throws, so that nothing is recreated unnoticed. */
async function lacksObject(topology: ServiceTopology | undefined): Promise<boolean> {
  try {
    await topology?.verify()
    return false
  } catch (error) {
    if (!isLiteBusError(error, 'TOPOLOGY_MISMATCH')) throw error
    return isMissingResource(error)
  }
}

function findingOf(
  { name, receiver, stream }: Queue,
  service: string,
  loss: 'missing' | 'diverted',
): Finding {
  return {
    check: 'queues',
    severity: 'warning',
    problem: `${name} ${loss === 'missing' ? 'was missing' : 'was read from outside this database'} within the last day, so ${stream === undefined ? 'commands' : 'events'} for ${receiver} may be lost.`,
    remedy: `Replay with --to ${receiver} in each service that sends to it, also those in other databases. Then run litebus acknowledge here.`,
    alarm: { name, ...(receiver === service ? { receiver } : { replay: { to: receiver } }) },
  }
}
