import { type Finding, deadLettersIn } from '@litebus/core/adapter'
import { transportCommand, transportFlags } from './command-line.ts'
import type { Connection } from './connection.ts'
import { countReaders } from './readers.ts'
import { deadQueueOf, groupOf } from './rows.ts'

/** The listening connection does not work. */
export const noNotifications: Finding = {
  check: 'pooler',
  severity: 'warning',
  problem:
    'The transport gets no notifications: its listening connection is down, or goes through a pooler in transaction mode. Messages wait for the next poll, and after a crash for their lease to expire.',
  remedy:
    'If the database is up and has free connections, set listen in postgresTransport to a direct connection.',
}

/** Reports the dead letters of the queues that a service reads, and the unread ones among those that it feeds. */
export async function checkQueues(
  connection: Connection,
  read: readonly string[],
  fed: readonly string[],
): Promise<Finding[]> {
  if (read.length + fed.length === 0) return []
  const { work, store, options } = connection
  // While all is well, this is the only statement.
  const front = await work.front(store.axis)
  const hasWaited = (queue: string, ms: number): boolean =>
    front.some(({ message, readyMs = 0 }) => message.group === groupOf(queue) && readyMs >= ms)
  const findings = await findUnread(
    connection,
    fed.filter((queue) => hasWaited(queue, options.unreadWarningMs)),
  )
  for (const queue of read.map(deadQueueOf).filter((dead) => hasWaited(dead, 0))) {
    const counts = await work.count(store.axis, { group: groupOf(queue) }, 'state')
    const total = counts.reduce((sum, { count }) => sum + count, 0)
    findings.push(...deadLettersIn(queue, total, transportFlags(connection)))
  }
  return findings
}

async function findUnread(connection: Connection, overdue: readonly string[]): Promise<Finding[]> {
  if (overdue.length === 0) return []
  const { options } = connection
  const readersOf = await countReaders(connection)
  return overdue
    .filter((queue) => readersOf(queue) === 0)
    .toSorted()
    .map((queue) => ({
      check: 'queues',
      severity: 'warning',
      problem: `The queue ${queue} in schema "${options.schema}" has messages but no reader, and grows without limit.`,
      remedy: `Start its service, with the same database and schema in postgresTransport. If it is retired, delete the queue: ${transportCommand(connection, `remove ${queue} --reason TEXT`)}`,
    }))
}
