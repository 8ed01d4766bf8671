import { types } from 'node:util'
import { InvalidOperationError, type Clock } from '@litebus/core'

/** Somebody's word for one redrive or purge. */
export interface Approval {
  /** Who approves it. */
  readonly approver: string
  /** Why. */
  readonly reason: string
  /** Names of the places that may be changed. */
  readonly scope: readonly string[]
  /** Until when. */
  readonly expiresAt: Date
}

/** Users of the connections by which dead letters are changed. */
export interface Credentials {
  /** The application's own, which may not redrive. */
  readonly application: readonly string[]
}

/** Most letters that are changed at a time, after one look at the approval. */
export const maxBatch = 100

/** What is about to be done to a batch. */
export interface DestructiveStep {
  /** Place that is changed. */
  readonly place: { readonly name: string; readonly principal?: string }
  /** How many letters. */
  readonly count: number
  /** Whether one of them would go to the place that it comes from. */
  readonly leadsBack: boolean
}

/**
 * The one guard that everything destructive passes, for each batch anew.
 *
 * @throws InvalidOperationError that says what was expected and found, and what to do.
 */
export function assertAllowed(
  { place, count, leadsBack }: DestructiveStep,
  {
    approval,
    credentials,
    clock,
  }: {
    readonly approval: Approval | undefined
    readonly credentials: Credentials | undefined
    readonly clock: Clock
  },
): void {
  const { name, principal } = place
  if (credentials === undefined || principal === undefined) {
    throw refusal(
      `an admin credential for ${name}`,
      'none',
      'connect as a user of its own, and name it as principal',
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
      throw refusal(`an approval with ${field}`, 'none', 'say it')
    }
  }
  if (!types.isDate(approval.expiresAt)) {
    throw refusal('an approval whose expiresAt is a Date', typeof approval.expiresAt, 'convert it')
  }
  // A text would include every name that is a part of it.
  if (!Array.isArray(approval.scope)) {
    throw refusal('an approval whose scope is a list', typeof approval.scope, 'list the names of its places')
  }
  // An invalid date is never later.
  if (!(approval.expiresAt.getTime() > clock.now())) {
    throw refusal(
      'an approval that holds',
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
