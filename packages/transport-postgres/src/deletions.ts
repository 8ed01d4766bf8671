import { ArgumentError } from '@litebus/core'
import { errorFields } from '@litebus/core/adapter'
import { uuidV7 } from '@litebus/core/internal'
import type { Connection } from './connection.ts'

/** An entry in the audit of the transport. */
export interface QueueDeletion {
  /** What was done. */
  readonly action: 'purge' | 'remove'
  /** The queue. */
  readonly queue: string
  /** The number of deleted messages; absent if the call has not finished. */
  readonly deleted?: number
  /** Who did it. */
  readonly actor: string
  /** Why. */
  readonly reason: string
  /** When it began. */
  readonly at: Date
}

const unfinished = -1

/** Records a deletion before it begins, and its count afterwards. One without a reason also runs if it cannot be recorded. */
export async function audited(
  { storage, options: { clock, logger } }: Connection,
  request: Pick<QueueDeletion, 'action' | 'queue'> & Partial<QueueDeletion>,
  work: () => Promise<number>,
): Promise<number> {
  const { action, queue, actor = 'unknown', reason = 'none given' } = request
  if (
    ![actor, reason].every(
      (text: unknown) => typeof text === 'string' && text.trim() !== '' && text.length <= 1000,
    )
  )
    throw new ArgumentError(
      'expected an actor and a reason of 1 to 1000 characters, found something else: nothing was changed',
    )
  const fact = `deletion ${new Date(clock.now()).toISOString()} ${action} ${uuidV7()}`
  const note = async (value: number): Promise<void> =>
    storage.subscriptions.streams.set({ stream: queue, fact, value, by: { actor, reason } })
  const warn = (error: unknown): void => {
    logger.warn('a deletion could not be audited', { queue, ...errorFields(error) })
  }
  await (request.reason === undefined ? note(unfinished).catch(warn) : note(unfinished))
  const deleted = await work()
  await note(deleted).catch(warn)
  return deleted
}

/** Reads the audit, newest first. */
export async function readDeletions({ storage }: Connection): Promise<QueueDeletion[]> {
  return (await storage.subscriptions.streams.list())
    .flatMap(({ stream: queue, fact, value, by }): QueueDeletion[] => {
      const [kind, at = '', action] = fact.split(' ')
      if (kind !== 'deletion' || by === undefined) return []
      return [
        {
          action: action as QueueDeletion['action'],
          queue,
          at: new Date(at),
          ...by,
          ...(value !== unfinished && { deleted: value }),
        },
      ]
    })
    .sort((a, b) => b.at.getTime() - a.at.getTime())
}
