import { ArgumentError, InvalidOperationError } from '@litebus/core'
import { bindingsOfQueue, isBound, readBindings, retiredBindingOf } from './bindings.ts'
import type { Connection } from './connection.ts'
import { audited, readDeletions, type QueueDeletion } from './deletions.ts'
import { asTransport } from './errors.ts'
import { countReaders } from './readers.ts'
import { deadQueueOf, groupOf, isDeadQueue } from './rows.ts'

/** A queue and its backlog. */
export interface PostgresQueue {
  /** Such as `billing.from.orders` or `billing.commands`. */
  readonly name: string
  /** Messages that are not acked, including those that a reader holds. */
  readonly messages: number
  /** Age of the oldest of them in milliseconds; 0 if there is none. */
  readonly oldestAgeMs: number
  /** Messages in the queue `<name>.dead`. */
  readonly deadLetters: number
  /** Its running readers. A killed one counts for up to 30 seconds. */
  readonly readers: number
}

/** The queues of all services. */
export interface PostgresQueues {
  /** All queues, by name. It counts every waiting message. */
  list(): Promise<readonly PostgresQueue[]>
  /**
   * Creates a queue for `source`, `routing` or a consumer, and the schema if necessary. A named service creates its own.
   *
   * @throws ArgumentError for an invalid name.
   */
  create(name: string): Promise<void>
  /**
   * Deletes the messages of a queue, and returns their number. The queue and its dead letters stay.
   *
   * @throws InvalidOperationError if the queue has a reader.
   */
  purge(name: string, by?: Partial<Pick<QueueDeletion, 'actor' | 'reason'>>): Promise<number>
  /**
   * Deletes a queue with its messages and dead letters, and returns their number. If it is interrupted, call it again.
   * The publishers of its stream report no loss.
   *
   * @throws InvalidOperationError if the queue has a reader.
   */
  remove(name: string, by?: Partial<Pick<QueueDeletion, 'actor' | 'reason'>>): Promise<number>
  /** The calls of `purge` and `remove` with their `by`, newest first. */
  audit(): Promise<readonly QueueDeletion[]>
}

/** Creates the administration of queues. */
export function createQueues(connection: Connection): PostgresQueues {
  const { storage, store, work } = connection
  const list = async (): Promise<PostgresQueue[]> => {
    const bindings = await readBindings(connection)
    const names = [...bindings.keys()].filter((name) => isBound(bindings, name) && !isDeadQueue(name))
    if (names.length === 0) return []
    const readersOf = await countReaders(connection)
    const loads = new Map((await work.loads(store.axis)).map((load) => [load.group, load]))
    const sizeOf = (name: string): number => {
      const load = loads.get(groupOf(name))
      return load === undefined ? 0 : load.awaiting + load.leased + load.retryScheduled
    }
    return names.toSorted().map((name) => ({
      name,
      messages: sizeOf(name),
      oldestAgeMs: loads.get(groupOf(name))?.oldestAgeMs ?? 0,
      deadLetters: sizeOf(deadQueueOf(name)),
      readers: readersOf(name),
    }))
  }
  const create = async (name: string): Promise<void> => {
    checkName(name)
    await storage.schema.migrate()
    await storage.subscriptions.add(bindingsOfQueue(name))
  }
  const checkUnread = async (names: readonly string[]): Promise<void> => {
    const readersOf = await countReaders(connection)
    const read = names.find((name) => readersOf(name) > 0)
    if (read !== undefined)
      throw new InvalidOperationError(
        `The queue ${read} still has a reader; stop its service first, and wait 30 seconds if it was killed`,
      )
  }
  const empty = async (name: string): Promise<number> => {
    const group = groupOf(name)
    const deleted = await store.purge({ groups: [group], states: ['awaiting', 'leased', 'retryScheduled'] })
    // A purge skips current leases, which can outlast the registration of a killed reader.
    const left = await work.count(store.axis, { group }, 'state')
    if (left.some(({ name: state, count }) => state === 'leased' && count > 0))
      throw new InvalidOperationError(
        `The queue ${name} is not empty, because it has messages that a reader still holds. ${String(deleted)} others were deleted; repeat this when its leases have expired, by default in 30 seconds`,
      )
    return deleted
  }
  const purge: PostgresQueues['purge'] = async (name, by) => {
    checkName(name)
    await checkUnread([name])
    return audited(connection, { ...by, action: 'purge', queue: name }, () => empty(name))
  }
  const remove: PostgresQueues['remove'] = async (name, by) => {
    checkName(name)
    await checkUnread([name, deadQueueOf(name)])
    return audited(connection, { ...by, action: 'remove', queue: name }, () => retire(name))
  }
  const retire = async (name: string): Promise<number> => {
    const bindings = await readBindings(connection)
    const streams = [...bindings.keys()].filter((one) => one !== name && isBound(bindings, one, name))
    await storage.subscriptions.add(streams.map((stream) => retiredBindingOf(stream, name)))
    // The queue stays listed until it is empty. The last purge takes what a concurrent publish has added.
    const deleted = (await empty(name)) + (await empty(deadQueueOf(name)))
    // Only readers delete acked rows, and this may have been the last.
    await store.purge({ groups: [groupOf(name)], states: ['succeeded'] })
    await storage.subscriptions.remove(bindingsOfQueue(name))
    return deleted + (await empty(name))
  }
  return {
    list: () => asTransport(connection, list),
    create: (name) => asTransport(connection, () => create(name)),
    purge: (name, by) => asTransport(connection, () => purge(name, by)),
    remove: (name, by) => asTransport(connection, () => remove(name, by)),
    audit: () => asTransport(connection, () => readDeletions(connection)),
  }
}

/** The messages of a queue that no reader holds, and its readers. Undefined for any other name. */
export async function depthOf(
  connection: Connection,
  queue: string,
): Promise<{ readonly ready: number; readonly consumers: number } | undefined> {
  if (!isBound(await readBindings(connection), queue)) return undefined
  const counts = await connection.work.count(connection.store.axis, { group: groupOf(queue) }, 'state')
  return {
    ready: counts.reduce((sum, { name, count }) => sum + (name === 'leased' ? 0 : count), 0),
    consumers: (await countReaders(connection))(queue),
  }
}

function checkName(name: unknown): void {
  if (typeof name === 'string' && /^[\w.-]{1,200}$/u.test(name) && !isDeadQueue(name)) return
  throw new ArgumentError(
    `expected a queue name of 1 to 200 letters, digits, dots, hyphens and underscores that does not end in .dead, found ${JSON.stringify(name)}`,
  )
}
