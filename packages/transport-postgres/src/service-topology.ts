import {
  type Finding,
  type ServiceDescription,
  type ServiceTopology,
  missingResource,
  serviceLayout,
  serviceNames,
} from '@litebus/core/adapter'
import { bindingOf, bindingsOfQueue, isBound, readBindings, readStream, removeStream } from './bindings.ts'
import type { Connection } from './connection.ts'
import { asTransport, outdatedSchema } from './errors.ts'
import { checkQueues, noNotifications } from './findings.ts'
import { createQueues } from './queues.ts'
import { countReaders } from './readers.ts'

/** A queue for each subscription and each receiver of commands. */
export function serviceTopology(connection: Connection, description: ServiceDescription): ServiceTopology {
  const { storage, store, options } = connection
  const { streams, subscriptions, commandQueues, paths } = serviceLayout(description)
  const queues = [...paths.eventSources, ...commandQueues]
  const destinations = [
    ...description.publishes.map(serviceNames.stream),
    ...description.sendsTo.map(serviceNames.commands),
  ]
  const resources = [
    ...streams.map((name) => ({ kind: 'stream', name, settings: {} })),
    ...subscriptions.map(({ name, stream }) => ({ kind: 'queue', name, settings: { stream } })),
    ...commandQueues.map((name) => ({ kind: 'queue', name, settings: {} })),
  ]
  let found: readonly Finding[] = []

  const verify = async (): Promise<void> => {
    if (resources.length === 0) return
    if (await isOutdated(connection)) throw outdatedSchema(connection)
    const bindings = await readBindings(connection)
    for (const resource of resources) if (!bindings.has(resource.name)) throw missingResource(resource)
    for (const { name, stream } of subscriptions)
      if (!isBound(bindings, stream, name)) throw missingResource({ kind: 'binding of', name })
    const fed = destinations.flatMap((name) => bindings.get(name) ?? [])
    found = await checkQueues(
      connection,
      paths.eventSources.concat(paths.commandSource ?? []),
      fed.filter((name) => !paths.eventSources.includes(name)),
    )
  }
  const apply = async (): Promise<void> => {
    if (resources.length === 0) return
    await storage.schema.migrate()
    await storage.subscriptions.add([
      ...streams.map((name) => bindingOf(name)),
      ...queues.flatMap(bindingsOfQueue),
      ...subscriptions.map(({ name, stream }) => bindingOf(stream, name)),
    ])
    await verify()
  }
  return {
    ...paths,
    resources,
    address: () => JSON.stringify([...connection.location(), options.schema]),
    apply: () => asTransport(connection, apply),
    verify: () => asTransport(connection, verify),
    remove: ({ kind, name }) =>
      asTransport(connection, async () => {
        if (kind === 'stream') await removeStream(connection, name)
        else if (isBound(await readBindings(connection), name))
          await createQueues(connection).remove(name, { reason: 'the topology of its service was removed' })
      }),
    findings: () => [...found, ...(store.isWorkSignalDegraded() ? [noNotifications] : [])],
    inspect: (stream) =>
      asTransport(connection, async () => {
        // A bus inspects before it applies, so a schema that awaits its upgrade must not fail this call.
        if (await isOutdated(connection)) return undefined
        return readStream(connection, serviceNames.stream(stream))
      }),
    countReaders: (source) => asTransport(connection, async () => (await countReaders(connection))(source)),
  }
}

async function isOutdated({ storage }: Connection): Promise<boolean> {
  const { installed, expected } = await storage.schema.version()
  return installed > 0 && installed < expected
}
