import type { StoredMessage } from '../../api/messages/new-message.ts'

/** The size of a message's body. Prefers `text`, since a store that supplies it may create `body` on first access. */
export function bodyBytes(message: StoredMessage): number {
  return message.text === undefined ? message.body.byteLength : Buffer.byteLength(message.text)
}
