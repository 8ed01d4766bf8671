import type { ActionClaim, ActionClaims } from '../../ports/operations/action-claims.ts'
import type { Effects } from '../../ports/operations/work-audit.ts'

/** What a store keeps of an action id. */
export interface ClaimRecord extends Pick<ActionClaim, 'fields' | 'owner'> {
  /** The end of the turn, in milliseconds since the epoch. */
  readonly heldUntil: number
  /** See `ActionClaims.effectsOf`. */
  readonly effects?: Effects | undefined
}

/** The records of action ids in one store. */
export interface ClaimRecords {
  /** Reads a record without a lock. */
  read(actionId: string): Promise<ClaimRecord | undefined>
  /** Atomically replaces a record by the `next` of a rule, or deletes it if that is undefined. `now` is the time of the store. */
  change<T>(
    actionId: string,
    rule: (record: ClaimRecord | undefined, now: number) => { next: ClaimRecord | undefined; answer: T },
  ): Promise<T>
}

/** Applies the rules of claims to the records of a store. */
export function createActionClaims(records: ClaimRecords): ActionClaims {
  return {
    claim: ({ actionId, fields, owner }, leaseMs) =>
      records.change<Awaited<ReturnType<ActionClaims['claim']>>>(actionId, (record, now) => {
        // The running call may yet leave the id unused, so its fields are not compared until it has ended.
        if (record !== undefined && record.owner !== owner && record.heldUntil > now)
          return { next: record, answer: 'busy' }
        if (record !== undefined && record.fields !== fields) return { next: record, answer: 'otherFields' }
        return {
          next: { ...record, fields, owner, heldUntil: now + leaseMs },
          answer: record === undefined ? 'new' : 'known',
        }
      }),
    release: ({ actionId, owner }, { isUnused = false, effects }) =>
      records.change(actionId, (record) => {
        if (record?.owner !== owner) return { next: record, answer: undefined }
        const ended = { ...record, heldUntil: 0, effects: effects ?? record.effects }
        return { next: isUnused ? undefined : ended, answer: undefined }
      }),
    effectsOf: async (actionId) => (await records.read(actionId))?.effects,
  }
}
