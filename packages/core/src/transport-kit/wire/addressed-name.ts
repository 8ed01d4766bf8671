import type { StoredMessage } from '../../api/messages/new-message.ts'
import { streamTopic } from '../../api/messages/stream-topic.ts'

/** Begins the contract name of an event that is replayed for one service. */
export const addressedPrefix = 'litebus.replay:'

/**
 * The contract name under which an event is replayed for one service. The other subscribers skip it as they do any unknown
 * event, whatever their release.
 */
export function addressedName(receiver: string, contractName: string): string {
  return `${addressedPrefix}${receiver}:${contractName}`
}

/** The contract name of a message on the broker. */
export function publishedName({
  contractName,
  topic,
  replayTo,
}: Pick<StoredMessage, 'contractName' | 'topic' | 'replayTo'>): string {
  return replayTo !== undefined && topic?.startsWith(streamTopic) === true
    ? addressedName(replayTo, contractName)
    : contractName
}
