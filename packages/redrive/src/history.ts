import type { RedriveAudit, RedriveStep } from '@litebus/core/adapter'
import type { DeadLetter } from './dead-letter.ts'
import { groupIdOf } from './groups.ts'
import { inferred } from './interrupted.ts'

/** The audit history of some dead letters of one place. */
export interface History {
  /** How often letters of a group were redriven. */
  redrivesOfGroup(groupId: string): number
  /** How often a message was redriven, not counting the given redrive. */
  redrivesOfMessage(messageId: string, except?: string): number
  /** The last recorded step of a dead letter in a redrive. */
  stepOf(letterId: string, redriveId: string): RedriveStep | undefined
  /** Whether any redrive got a confirm for a copy of this dead letter, so that it only has to be removed. */
  isPublished(letter: DeadLetter): boolean
  /** Whether a dead letter was already settled, although its log still retains it. */
  isGone(letter: DeadLetter): boolean
}

/** Message ids per audit query. */
const portion = 1000

/** Reads only the audit records of the given dead letters, since the audit may span years. */
export async function readHistory(
  audit: RedriveAudit,
  place: string,
  letters: readonly DeadLetter[],
): Promise<History> {
  const ofMessage = new Map<string, Set<string>>()
  const steps = new Map<string, RedriveStep>()
  const gone = new Set<string>()
  /** The last step of each letter. */
  const last = new Map<string, RedriveStep>()
  const messageIds = [...new Set(letters.map(({ messageId }) => messageId))]
  for (let start = 0; start < messageIds.length; start += portion) {
    const asked = messageIds.slice(start, start + portion)
    for await (const record of audit.read({ place, messageIds: asked })) {
      const { redriveId, letterId, messageId, step, outcome } = record
      // A removal that was only inferred says nothing about a dead letter that is here.
      if (outcome === inferred) continue
      steps.set(keyOf(letterId, redriveId), step)
      last.set(letterId, step)
      if (step !== 'settled') continue
      gone.add(letterId)
      ofMessage.getOrInsertComputed(messageId, () => new Set()).add(redriveId)
    }
  }
  const groupIds = [...new Set(letters.map(groupIdOf))]
  const ofGroup = await audit.countRedrives(place, groupIds)
  return {
    redrivesOfGroup: (groupId) => ofGroup.get(groupId) ?? 0,
    redrivesOfMessage(messageId, except) {
      const redrives = ofMessage.get(messageId)
      return (redrives?.size ?? 0) - (except !== undefined && redrives?.has(except) === true ? 1 : 0)
    },
    stepOf: (letterId, redriveId) => steps.get(keyOf(letterId, redriveId)),
    isPublished({ letterId, isUnnamed, deadSince, sharesTimeWithCopies }) {
      // Without an id it may be another, identical dead letter. Without its own dead-letter time it may be the
      // published copy, parked again by a program that drops headers. Publish it: a duplicate is better than a loss.
      if (isUnnamed === true || deadSince === undefined || sharesTimeWithCopies === true) return false
      return last.get(letterId) === 'published'
    },
    isGone: ({ staysReadable, letterId }) => staysReadable === true && gone.has(letterId),
  }
}

function keyOf(letterId: string, redriveId: string): string {
  return `${redriveId}\n${letterId}`
}
