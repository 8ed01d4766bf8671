import { TopologyMismatchError } from '../../api/errors/errors.ts'
import type { Finding } from '../../ports/runtime/instance-registry.ts'
import type {
  ServiceDescription,
  ServiceTopology,
  TopologyResource,
} from '../../ports/transport/service-topology.ts'

/** How a broker names the objects of services. Deployed systems depend on these names, so they never change. */
export interface ServiceNames {
  /** The topic or exchange of a stream. */
  readonly stream: (stream: string) => string
  /** The subscription of a service to a stream. */
  readonly subscription: (service: string, stream: string) => string
  /** The queue or topic with the commands of a service. */
  readonly commands: (service: string) => string
}

/** The default names. They cannot collide, because service and stream names contain no dots. */
export const serviceNames: ServiceNames = {
  stream: (stream) => `${stream}.events`,
  subscription: (service, stream) => `${service}.from.${stream}`,
  commands: (service) => `${service}.commands`,
}

/** The objects that a service uses. Both sides list a stream or command queue, so that either can start first. */
export interface ServiceLayout {
  /** Streams to which it publishes or subscribes. */
  readonly streams: readonly string[]
  /** One unfiltered subscription per stream, so that a new handler changes nothing on the broker. */
  readonly subscriptions: readonly { readonly name: string; readonly stream: string }[]
  /** Its own command queue and those of its receivers. */
  readonly commandQueues: readonly string[]
  /** Its sources and routes. */
  readonly paths: Omit<ServiceTopology, 'resources' | 'apply' | 'verify'>
}

/** Derives the names of a service's objects, and the sources and routes of its `ServiceTopology`. */
export function serviceLayout(
  { service, publishes, subscribes, sendsTo, receivesCommands }: ServiceDescription,
  names: ServiceNames = serviceNames,
): ServiceLayout {
  const subscribed = subscribes.map(({ stream }) => stream)
  const subscriptions = subscribed.map((stream) => ({
    name: names.subscription(service, stream),
    stream: names.stream(stream),
  }))
  return {
    streams: [...new Set([...publishes, ...subscribed])].map(names.stream),
    subscriptions,
    commandQueues: [...new Set([...(receivesCommands ? [service] : []), ...sendsTo])].map(names.commands),
    paths: {
      eventSources: subscriptions.map(({ name }) => name),
      ...(receivesCommands ? { commandSource: names.commands(service) } : {}),
      eventRoute: (stream) => ({ destination: names.stream(stream) }),
      commandRoute: (receiver) => ({ destination: names.commands(receiver) }),
    },
  }
}

const missing = Symbol.for('@litebus/missing-resource')

/**
 * Creates the error that `ServiceTopology.verify` throws if an object of a service does not exist. The error has a mark,
 * by which a bus tells a deleted queue from other mismatches and reports that messages may be lost.
 */
export function missingResource({
  kind,
  name,
}: Pick<TopologyResource, 'kind' | 'name'>): TopologyMismatchError {
  const error = new TopologyMismatchError(
    `expected the ${kind} ${name} on the broker, found none; create the objects that bus.topology() lists, ` +
      "or set the bus option topology: 'create'",
  )
  return Object.defineProperty(error, missing, { value: true })
}

/** Whether an error comes from `missingResource`, in any copy of this package. */
export function isMissingResource(error: Error): boolean {
  return missing in error
}

const denied = Symbol.for('@litebus/missing-permission')

/** Creates the error for a request to create or inspect an object of a service that the broker has denied. */
export function missingPermission(permission: string, name: string): TopologyMismatchError {
  const error = new TopologyMismatchError(
    `expected the permission ${permission} for ${name}, found that the broker denies access; grant it, or create the ` +
      "objects that bus.topology() lists and set the bus option topology: 'verify' (reads only) or 'assume' (no check)",
  )
  return asMissingPermission(error)
}

/** Marks an error for `isMissingPermission`. */
export function asMissingPermission(error: TopologyMismatchError): TopologyMismatchError {
  return Object.defineProperty(error, denied, { value: true })
}

/** Whether the broker has denied access, which says nothing about the object. */
export function isMissingPermission(error: Error): boolean {
  return denied in error
}

/**
 * Creates an entry of `ServiceTopology.findings` for an object with a setting that can lose or reorder messages. `fault`
 * continues the sentence "The queue NAME", as in `'drops its oldest messages when it is full'`.
 */
export function unsafeResource(
  { kind, name }: Pick<TopologyResource, 'kind' | 'name'>,
  fault: string,
  remedy: string,
): Finding {
  return { check: 'queues', severity: 'error', problem: `The ${kind} ${name} ${fault}.`, remedy }
}

/** Creates the findings for a dead-letter queue: none if it is empty. `flags` are the options by which the CLI reaches the broker. */
export function deadLettersIn(queue: string, count: number, flags: string): Finding[] {
  if (count === 0) return []
  return [
    {
      check: 'queues',
      severity: 'warning',
      problem: `The queue ${queue} has dead letters that never reached the inbox: ${String(count)}.`,
      remedy: `Fix the cause, such as a low maxMessageBytes, then redrive or purge them. To list them: litebus dead-letters list --queue ${queue} ${flags}`,
    },
  ]
}
