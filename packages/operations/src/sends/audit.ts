/*
 * The audit of sends. The audit of actions has no entry without a change to an existing message, so a send is recorded in
 * the redrive audit: as `intended` before its write, and as `settled` once it has created a job. No job is thus unaudited.
 *
 * The entries have a place of their own, so they never count as redrives of a message. The stored reason also says what was
 * done.
 */
import type { RedriveRecord } from '@litebus/core/adapter'
import type { Context } from '../options.ts'

const place = 'litebus.send'
const targetPrefix = `${place}:`
const reasonPrefix = (contract: string): string => `New job ${contract}: `

/** One send. */
export interface SendNote {
  /** The id of its first row, under which the audit lists it. */
  readonly jobId: string
  readonly contract: string
  readonly actor: string
  readonly reason: string
}

/** Records a step for the rows of a send. */
export function auditSend(
  { audit, clock }: Context,
  { jobId, contract, actor, reason }: SendNote,
  step: 'intended' | 'settled',
  ids: readonly string[],
): Promise<void> {
  return audit.append(
    ids.map((id) => ({
      redriveId: jobId,
      at: new Date(clock.now()),
      approver: actor,
      reason: reasonPrefix(contract) + reason,
      place,
      letterId: id,
      messageId: id,
      groupId: place,
      target: targetPrefix + contract,
      step,
    })),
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
