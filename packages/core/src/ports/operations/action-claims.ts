import type { Effects } from './work-audit.ts'

/** One call that wants to perform an action. */
export interface ActionClaim {
  /** The UUID of the action. */
  readonly actionId: string
  /** A digest of what the action is to do. */
  readonly fields: string
  /** Identifies the call. */
  readonly owner: string
}

/** Binds the id of an action to its fields, and lets the calls with that id take turns. It remembers an id as long as the audit does. */
export interface ActionClaims {
  /**
   * Gives a call its turn for `leaseMs`, by the clock of the store, or extends that turn.
   *
   * - `new`: it has the turn, and the id was unknown.
   * - `known`: it has the turn, and the id already belonged to these fields.
   * - `busy`: another call has the turn.
   * - `otherFields`: the id belongs to other fields, and no call has the turn.
   */
  claim(claim: ActionClaim, leaseMs: number): Promise<'new' | 'known' | 'busy' | 'otherFields'>
  /** Ends a turn, unless another call has taken over. With `isUnused`, it forgets the id. */
  release(
    claim: ActionClaim,
    end: { readonly isUnused?: boolean; readonly effects?: Effects | undefined },
  ): Promise<void>
  /** The `effects` with which a turn has last ended. They stand in for an audit that has no action ids. It needs read permission only. */
  effectsOf(actionId: string): Promise<Effects | undefined>
}
