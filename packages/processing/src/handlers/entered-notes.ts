/* The type notes in a body that an operator has entered. */
import { ArgumentError } from '@litebus/core'
import { hasNotes, NoteError, notesKey, reviveBody } from '@litebus/core/internal'

/**
 * Revives parsed JSON in place.
 *
 * @throws ArgumentError naming the field whose note is malformed.
 */
export function reviveEntered(json: unknown): unknown {
  try {
    return reviveBody(json)
  } catch (error) {
    throw error instanceof NoteError ? new ArgumentError(error.message) : error
  }
}

/**
 * Refuses a correction that has lost the notes of the stored payload, since its dates would silently arrive as text.
 * `member` names the payload in a body that wraps it.
 *
 * @throws ArgumentError
 */
export function refuseDroppedNotes(stored: Uint8Array, corrected: Uint8Array, member?: string): void {
  if (isNoted(stored, member) === true && isNoted(corrected, member) === false)
    throw new ArgumentError(
      `expected the member ${notesKey} as in the stored body, found none, so dates and other types would arrive as text: copy it, or write "${notesKey}": {} if no value needs a note`,
    )
}

/** Undefined for a body that is not JSON. */
function isNoted(body: Uint8Array, member: string | undefined): boolean | undefined {
  try {
    const json: unknown = JSON.parse(new TextDecoder().decode(body))
    return hasNotes(member === undefined ? json : Reflect.get(Object(json), member))
  } catch {
    return undefined
  }
}
