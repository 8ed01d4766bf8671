import { hasCondition } from '@litebus/processing/internal'
import { note, type Note } from '../notes/note.ts'
import type { Context } from '../options.ts'

/**
 * A role may be allowed to change messages, but not to read their steps. This creates a rejection handler that gives such a role a
 * fallback. Any other error is thrown.
 */
export function ifDenied<T>(context: Context, fallback: T): (error: unknown) => T {
  return (error) => {
    if (hasCondition(context.storage.inbox, error, 'denied')) return fallback
    throw error
  }
}

/** The note for such a role. Any other error is thrown. */
export function noteOnDenial(context: Context, error: unknown): Note[] {
  return ifDenied(context, [note('stepsDenied')])(error)
}
