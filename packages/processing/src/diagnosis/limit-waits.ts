/* Explains the waits for a hold, and those of steps for a limit. Both end by themselves, so neither is a stall. */
import type { LimitHold, MessageSummary, ProcessorLimits } from '@litebus/core/adapter'
import { describeTenantLimits, limitKeyOf, limitOfTenant, pauseOf } from '@litebus/core/internal'
import { describePause, isLimitedGroup, limitReportsOf, type Situation } from './situation.ts'

/** A wait for the limits of a group. */
export interface LimitWait {
  /** The reason as a sentence. */
  readonly text: string
  /** The group, and whether a hold of it or of the message's key is in the way. */
  readonly limit: { readonly group: string; readonly isHeld?: true }
}

/** Why a due message waits, if its group or key is held. */
export async function holdWaitOf(
  message: MessageSummary,
  situation: Situation,
): Promise<LimitWait | undefined> {
  const { axis, group } = message
  if (axis !== 'inbox' || !isLimitedGroup(situation.instances, group)) return undefined
  const hold = await situation.holdOf(group, limitKeyOf(message))
  return hold && { text: `It is due. ${describeHold(group, hold)}`, limit: { group, isHeld: true } }
}

/** Why a workflow waits, if its current step has a ticket. When it gets its turn is unknown. */
export async function ticketWaitOf(
  { id, step }: MessageSummary,
  situation: Situation,
): Promise<LimitWait | undefined> {
  const ticket = step?.activity === 'limit' ? await situation.ticketOf(id, step.name) : undefined
  if (step === undefined || ticket === undefined) return undefined
  const { group, key } = ticket
  const text = `Its step "${step.name}" waits for the limits of the group ${group}${key === '' ? '' : `, under the key ${key}`}`
  const pause = pauseOf(situation.pauses, group)
  if (pause !== undefined) return { text: `${text}. ${describePause(pause)}`, limit: { group } }
  const hold = await situation.holdOf(group, key)
  if (hold !== undefined)
    return { text: `${text}. ${describeHold(group, hold)}`, limit: { group, isHeld: true } }
  const reports = limitReportsOf(situation.instances, group)
  const { limits } = reports.at(-1) ?? {}
  const named = (['globalConcurrency', 'rateLimit', 'tenantLimits'] as const).flatMap((name) => {
    const description = limits && describeLimit(name, limits, key)
    return description === undefined
      ? []
      : { description, isReached: reports.some(({ waitsFor }) => waitsFor === name) }
  })
  // Until an instance has reported which limit is reached, it can be any.
  const reached = named.some(({ isReached }) => isReached)
    ? named.filter(({ isReached }) => isReached)
    : named
  const names = reached.map(({ description }) => `its ${description}`).join(' or ')
  return { text: `${text}${names && `: ${names}`}.`, limit: { group } }
}

/** The name and value of one limit of a group; undefined if it has none of that name for the key. */
export function describeLimit(
  name: 'concurrency' | 'globalConcurrency' | 'rateLimit' | 'tenantLimits',
  limits: ProcessorLimits,
  key = '',
): string | undefined {
  const { rateLimit, tenantLimits, hasPlans } = limits
  if (name === 'rateLimit')
    return rateLimit && `rateLimit of ${String(rateLimit.max)} per ${String(rateLimit.perMs / 1000)} s`
  if (name !== 'tenantLimits')
    return limits[name] === undefined ? undefined : `${name} of ${String(limits[name])}`
  if (key === '') return undefined
  if (hasPlans === true) return 'tenantLimits, by the plan of that key'
  const ofKey = limitOfTenant(tenantLimits, key)
  return ofKey && `tenantLimits of ${describeTenantLimits(ofKey).join(' and ')}`
}

function describeHold(group: string, { key, until }: LimitHold): string {
  const [held, option] =
    key === undefined ? [`The group ${group}`, 'holdGroup'] : [`The key ${key}`, 'holdKey']
  return `${held} is held until ${until.toISOString()}, because a handler or step has returned postpone with ${option}.`
}
