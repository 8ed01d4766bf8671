/* Explains the waits for a hold, and those of steps for a limit. Both end by themselves, so neither is a stall. */
import type { LimitHold, MessageSummary } from '@litebus/core/adapter'
import { limitKeyOf, pauseOf } from '@litebus/core/internal'
import { describePause, isLimitedGroup, type Situation } from './situation.ts'

/** Why a due message waits, if its group or key is held. */
export async function holdWaitOf(message: MessageSummary, situation: Situation): Promise<string | undefined> {
  const { axis, group } = message
  if (axis !== 'inbox' || !isLimitedGroup(situation.instances, group)) return undefined
  const hold = await situation.holdOf(group, limitKeyOf(message))
  return hold && `It is due. ${describeHold(group, hold)}`
}

/** Why a workflow waits, if its current step has a ticket. */
export async function ticketWaitOf(
  { id, step }: MessageSummary,
  situation: Situation,
): Promise<string | undefined> {
  const ticket = step?.activity === 'limit' ? await situation.ticketOf(id, step.name) : undefined
  if (step === undefined || ticket === undefined) return undefined
  const { group, key } = ticket
  const text = `Its step "${step.name}" waits for the limits of the group ${group}${key === '' ? '' : `, under the key ${key}`}.`
  const pause = pauseOf(situation.pauses, group)
  if (pause !== undefined) return `${text} ${describePause(pause)}`
  const hold = await situation.holdOf(group, key)
  return hold === undefined ? text : `${text} ${describeHold(group, hold)}`
}

function describeHold(group: string, { key, until }: LimitHold): string {
  const [held, option] =
    key === undefined ? [`The group ${group}`, 'holdGroup'] : [`The key ${key}`, 'holdKey']
  return `${held} is held until ${until.toISOString()}, because a handler or step has returned postpone with ${option}.`
}
