import type { GroupSubscription, StreamState } from '@litebus/core/adapter'
import type { Connection } from './connection.ts'
import { causeOf } from './errors.ts'
import { deadQueueOf } from './rows.ts'

/** The queues that get the messages of each destination. A queue is bound to itself; a stream can have no queue. */
export type Bindings = ReadonlyMap<string, readonly string[]>

/** The store's own check of the version, an undefined table, and an undefined schema. */
const causesOfMissingSchema: readonly unknown[] = [undefined, '42P01', '3F000']
const retiredMark = 'retired'

/** A binding, as a row of the store's subscriptions. Without a queue, it records that a stream exists. */
export function bindingOf(destination: string, queue = ''): GroupSubscription {
  return { contract: destination, group: queue }
}

/** The row that replaces a binding which is removed on purpose. It routes nothing, until the binding is added again. */
export function retiredBindingOf(destination: string, queue: string): GroupSubscription {
  return { ...bindingOf(destination, queue), movedFrom: retiredMark }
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
export async function readBindings(connection: Connection): Promise<Bindings> {
  const bindings = new Map<string, string[]>()
  for (const row of await readRows(connection)) {
    const queues = bindings.get(row.contract) ?? []
    if (routes(row)) queues.push(row.group)
    bindings.set(row.contract, queues)
  }
  return bindings
}

/** Counts the bindings of a stream. */
export async function readStream(connection: Connection, destination: string): Promise<StreamState> {
  const rows = (await readRows(connection)).filter(({ contract }) => contract === destination)
  const retired = rows.filter(({ movedFrom }) => movedFrom === retiredMark).length
  return { exists: rows.length > 0, subscribers: rows.filter(routes).length, ...(retired > 0 && { retired }) }
}

/** Deletes a stream with its bindings. */
export async function removeStream(connection: Connection, destination: string): Promise<void> {
  const rows = (await readRows(connection)).filter(({ contract }) => contract === destination)
  if (rows.length > 0) await connection.storage.subscriptions.remove(rows)
}

function routes({ group, movedFrom }: GroupSubscription): boolean {
  return group !== '' && movedFrom !== retiredMark
}

function readRows({ storage }: Connection): Promise<readonly GroupSubscription[]> {
  return storage.subscriptions.list().catch(async (error: unknown) => {
    if (!causesOfMissingSchema.includes(causeOf(error))) throw error
    // Another service may have just created it.
    return (await storage.schema.version()).installed === 0 ? [] : storage.subscriptions.list()
  })
}
