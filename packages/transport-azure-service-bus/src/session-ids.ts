import { crc32 } from 'node:zlib'

const prefix = 'litebus-spread-'
const sessions = 16

/**
 * The session for a message without an ordering key, if the entity requires one. Such messages are spread over a few
 * sessions, so that a consumer need not open one per message.
 */
export function spreadSession(messageId: string): string {
  return `${prefix}${String(crc32(messageId) % sessions)}`
}

/** True for a session from {@link spreadSession}, which implies no ordering. */
export function isSpreadSession(sessionId: string): boolean {
  return sessionId.startsWith(prefix)
}
