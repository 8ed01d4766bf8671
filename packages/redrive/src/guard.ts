import { types } from 'node:util'
import { InvalidOperationError, type Clock } from '@litebus/core'

/** The approval of one redrive or purge. */
export interface Approval {
  /** Who approves it. */
  readonly approver: string
  /** Why it is approved. */
  readonly reason: string
  /** Names of the places that may be changed. */
  readonly scope: readonly string[]
  /** When the approval expires. */
  readonly expiresAt: Date
}

/** Connection users that the guard checks before dead letters are changed. */
export interface Credentials {
  /** The application's own users, which may not redrive or purge. */
  readonly application: readonly string[]
}

/** Maximum dead letters changed per check of the approval. */
export const maxBatch = 100

/** What is about to be done to a batch. */
export interface DestructiveStep {
  /** Place that is changed. */
  readonly place: { readonly name: string; readonly principal?: string }
  /** Number of dead letters in the batch. */
  readonly count: number
  /** Whether any of them would be published back to the dead-letter place itself. */
  readonly leadsBack: boolean
}

/** What a step is checked against. */
interface Terms {
  readonly approval: Approval | undefined
  readonly credentials: Credentials | undefined
  readonly clock: Clock
}

/**
 * The guard for all destructive operations; checked again for each batch.
 *
 * @throws InvalidOperationError that says what was expected and found, and what to do.
 */
export function assertAllowed(
  { place, count, leadsBack }: DestructiveStep,
  { approval, credentials, clock }: Terms,
): void {
  const { name, principal } = place
  if (credentials === undefined || principal === undefined) {
    throw refusal(
      `an admin credential for ${name}`,
      'none',
      'connect as a separate user, and pass its name as principal',
    )
  }
  if (credentials.application.includes(principal)) {
    throw refusal(
      `an admin credential for ${name}`,
      `${principal}, who is the application`,
      'connect as another user',
    )
  }
  if (approval === undefined) {
    throw refusal('an approval', 'none', 'pass approver, reason, scope and expiresAt')
  }
  for (const field of ['approver', 'reason'] as const) {
    if (typeof approval[field] !== 'string' || approval[field].trim() === '') {
      throw refusal(`an approval with ${field}`, 'none', 'provide it')
    }
  }
  if (!types.isDate(approval.expiresAt)) {
    throw refusal('an approval whose expiresAt is a Date', typeof approval.expiresAt, 'convert it')
  }
  // On a string, `includes` would match any substring.
  if (!Array.isArray(approval.scope)) {
    throw refusal('an approval whose scope is a list', typeof approval.scope, 'list the names of its places')
  }
  // Negated, so that an invalid date counts as expired.
  if (!(approval.expiresAt.getTime() > clock.now())) {
    throw refusal(
      'a valid approval',
      'one that has expired',
      'ask for a new one, and resume by the id of the redrive',
    )
  }
  if (!approval.scope.includes(name)) {
    throw refusal(
      `an approval for ${name}`,
      `one for ${approval.scope.join(', ') || 'nothing'}`,
      'ask for one with this scope',
    )
  }
  if (count > maxBatch) {
    throw refusal(`at most ${String(maxBatch)} letters at a time`, String(count), 'split them')
  }
  if (leadsBack) {
    throw refusal(
      'a target other than the source',
      `${name} for both`,
      'name where the messages are to be handled',
    )
  }
}

function refusal(expected: string, found: string, advice: string): InvalidOperationError {
  return new InvalidOperationError(
    `expected ${expected}, found ${found}: ${advice}. Nothing of this batch was changed`,
  )
}
