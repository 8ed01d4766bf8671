import type { RedriveAudit, RedriveStep } from '@litebus/core/adapter'
import type { DeadLetter } from './dead-letter.ts'
import { groupIdOf } from './groups.ts'

/** What earlier redrives have done with some letters of one place. */
export interface History {
  /** How often letters of a group were redriven. */
  redrivesOfGroup(groupId: string): number
  /** How often a message was redriven, by others than the given redrive. */
  redrivesOfMessage(messageId: string, except: string): number
  /** How far a letter has come in a redrive. */
  stepOf(letterId: string, redriveId: string): RedriveStep | undefined
  /** Whether a copy of this letter was confirmed, by whichever redrive, and the letter itself is only to be taken off. */
  isPublished(letter: DeadLetter): boolean
  /** Whether a letter counts as gone although a log still shows it. */
  isGone(letter: DeadLetter): boolean
}

/** Messages that are asked for at a time. */
const portion = 1000

/** Reads what the audit says about letters of a place, and nothing else of it: it may be years long. */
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
      const { redriveId, letterId, messageId, step } = record
      steps.set(keyOf(letterId, redriveId), step)
      last.set(letterId, step)
      if (step !== 'settled') continue
      gone.add(letterId)
      const known = ofMessage.get(messageId)
      if (known === undefined) ofMessage.set(messageId, new Set([redriveId]))
      else known.add(redriveId)
    }
  }
  const groupIds = [...new Set(letters.map(groupIdOf))]
  const ofGroup = await audit.countRedrives(place, groupIds)
  return {
    redrivesOfGroup: (groupId) => ofGroup.get(groupId) ?? 0,
    redrivesOfMessage(messageId, except) {
      const redrives = ofMessage.get(messageId)
      return (redrives?.size ?? 0) - (redrives?.has(except) === true ? 1 : 0)
    },
    stepOf: (letterId, redriveId) => steps.get(keyOf(letterId, redriveId)),
    isPublished({ letterId, isUnnamed, deadSince, sharesTimeWithCopies }) {
      // Without an id it may be the twin of the one that was published, and without a time of its own its copy, parked by
      // a program that drops headers: a duplicate is better than a loss.
      if (isUnnamed === true || deadSince === undefined || sharesTimeWithCopies === true) return false
      return last.get(letterId) === 'published'
    },
    isGone: ({ staysReadable, letterId }) => staysReadable === true && gone.has(letterId),
  }
}

/** Letters that a redrive had begun with, and that are neither done, as far as the audit tells, nor in their place. */
export async function countBegun(
  audit: RedriveAudit,
  redrive: { readonly place: string; readonly redriveId: string },
  letters: readonly DeadLetter[],
): Promise<number> {
  const begun = new Set<string>()
  for await (const { letterId, step } of audit.read(redrive)) {
    if (step === 'intended' || step === 'published') begun.add(letterId)
    else begun.delete(letterId)
  }
  for (const { letterId } of letters) begun.delete(letterId)
  return begun.size
}

function keyOf(letterId: string, redriveId: string): string {
  return `${redriveId}\n${letterId}`
}
