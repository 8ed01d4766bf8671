/*
 * The audit of sends. The audit of actions has no entry without a change to an existing message, so a send is recorded in
 * the redrive audit: as `intended` before its write, and as `settled` once it has created a job. No job is thus unaudited.
 *
 * The entries have a place of their own, so they never count as redrives of a message. The stored reason also says what was
 * done.
 */
import type { ActionNote, NewMessage, RedriveRecord } from '@litebus/core/adapter'
import type { Context } from '../options.ts'

const place = 'litebus.send'
const targetPrefix = `${place}:`
const reasonPrefix = (contract: string): string => `New job ${contract}: `

/** Creates the function that records a step for the rows of a send. The audit lists it under the id of its first row. */
export function auditOfSend(
  { audit, clock }: Context,
  { id: redriveId, contractName: contract }: NewMessage,
  { actor: approver, reason }: Pick<ActionNote, 'actor' | 'reason'>,
): (step: 'intended' | 'settled', ids: readonly string[]) => Promise<void> {
  const target = targetPrefix + contract
  const shared = {
    redriveId,
    approver,
    reason: reasonPrefix(contract) + reason,
    place,
    groupId: place,
    target,
  }
  return (step, ids) =>
    audit.append(
      ids.map((id) => ({ ...shared, at: new Date(clock.now()), letterId: id, messageId: id, step })),
    )
}

/** The contract and the operator's reason, if an entry is that of a send. */
export function sendOf({
  target,
  reason,
}: Pick<RedriveRecord, 'target' | 'reason'>): { sentContract: string; reason: string } | undefined {
  if (target?.startsWith(targetPrefix) !== true) return undefined
  const sentContract = target.slice(targetPrefix.length)
  return { sentContract, reason: reason.slice(reasonPrefix(sentContract).length) }
}
