import type { MessageSummary } from '@litebus/core/adapter'

/** Where a message of the outbox goes, in words. Undefined for any other, and once its payload is deleted. */
export function destinationOf({
  receiver,
  stream,
}: Pick<MessageSummary, 'receiver' | 'stream'>): string | undefined {
  return receiver === undefined ? stream && `stream ${stream}` : `service ${receiver}`
}
