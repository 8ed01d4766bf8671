import type { GroupSubscription } from '@litebus/core/adapter'
import type { Connection } from './connection.ts'
import { causeOf } from './errors.ts'
import { deadQueueOf } from './rows.ts'

/** The queues that get the messages of each destination. A queue is bound to itself; a stream can have no queue. */
export type Bindings = ReadonlyMap<string, readonly string[]>

/** The store's own check of the version, an undefined table, and an undefined schema. */
const causesOfMissingSchema: readonly unknown[] = [undefined, '42P01', '3F000']

/** A binding, as a row of the store's subscriptions. Without a queue, it records that a stream exists. */
export function bindingOf(destination: string, queue = ''): GroupSubscription {
  return { contract: destination, group: queue }
}

/** The rows of a queue and its dead-letter queue. */
export function bindingsOfQueue(queue: string): GroupSubscription[] {
  return [queue, deadQueueOf(queue)].map((name) => bindingOf(name, name))
}

/** Whether the messages of a destination go to a queue; by default, whether it is a queue itself. */
export function isBound(bindings: Bindings, destination: string, queue: string = destination): boolean {
  return bindings.get(destination)?.includes(queue) === true
}

/** Reads the bindings; there are none before the schema exists. A cache would make a new subscriber miss events. */
export async function readBindings({ storage }: Connection): Promise<Bindings> {
  const rows = await storage.subscriptions.list().catch(async (error: unknown) => {
    if (!causesOfMissingSchema.includes(causeOf(error))) throw error
    // Another service may have just created it.
    return (await storage.schema.version()).installed === 0 ? [] : storage.subscriptions.list()
  })
  const bindings = new Map<string, string[]>()
  for (const { contract: destination, group: queue } of rows) {
    const queues = bindings.get(destination) ?? []
    if (queue !== '') queues.push(queue)
    bindings.set(destination, queues)
  }
  return bindings
}
