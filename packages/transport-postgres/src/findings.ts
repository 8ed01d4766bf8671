import type { Finding } from '@litebus/core/adapter'
import { transportCommand } from './command-line.ts'
import type { Connection } from './connection.ts'
import { countReaders } from './readers.ts'

/** The listening connection does not work. */
export const noNotifications: Finding = {
  check: 'pooler',
  severity: 'warning',
  problem:
    'The transport gets no notifications: its listening connection is down, or goes through a pooler in transaction mode. Messages wait for the next poll, and after a crash for their lease to expire.',
  remedy:
    'If the database is up and has free connections, set listen in postgresTransport to a direct connection.',
}

/** Reports those of the queues that have no reader and an old message. It reads only the front of each. */
export async function findUnreadQueues(
  connection: Connection,
  queues: readonly string[],
): Promise<Finding[]> {
  if (queues.length === 0) return []
  const { work, store, options } = connection
  const readersOf = await countReaders(connection)
  const unread = queues.filter((queue) => readersOf(queue) === 0)
  if (unread.length === 0) return []
  const overdue = (await work.front(store.axis)).filter(
    ({ readyMs = 0 }) => readyMs >= options.unreadWarningMs,
  )
  return unread
    .filter((queue) => overdue.some(({ message }) => message.contractName === queue))
    .toSorted()
    .map((queue) => ({
      check: 'queues',
      severity: 'warning',
      problem: `The queue ${queue} in schema "${options.schema}" has messages but no reader, and grows without limit.`,
      remedy: `Start its service, with the same database and schema in postgresTransport. If it is retired, delete the queue: ${transportCommand(connection, `remove ${queue}`)}`,
    }))
}
