import { InvalidOperationError } from '@litebus/core'
import { describeNote } from './describe.ts'
import type { Note } from './note.ts'
import type { Words } from './words.ts'

/** An action was refused before it changed anything. */
export class RefusedActionError extends InvalidOperationError {
  /** Why, as in its plan. */
  readonly refusal: Note

  /** Builds the error with code `INVALID_OPERATION`. */
  constructor(refusal: Note, words?: Words) {
    super(unchanged(describeNote(refusal, words)))
    this.refusal = refusal
  }
}

/** Says that a refusal has changed nothing. */
export function unchanged(refusal: string): string {
  return `${refusal.replace(/\.$/u, '')}. Nothing was changed`
}
