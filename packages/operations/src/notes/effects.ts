/* Plans, results and the audit put the effects of an action into the same sentences. */
import type { Effect, Effects } from '@litebus/core/adapter'
import { selectedIn } from '@litebus/core/internal'
import type { ActionPlan } from '../actions/plan-types.ts'
import type { Action } from '../actions/types.ts'

/** A rerun from a step has words of its own. */
type Name = Action['action'] | 'rerunFromStep'

/** What each action counts, and what happens to those. */
const wordings: Readonly<Record<Name, readonly [noun: string, participle: string]>> = {
  redrive: ['dead letter', 'redriven'],
  runNow: ['message', 'made due'],
  rerun: ['message', 'queued again'],
  rerunFromStep: ['workflow', 'rerun from that step'],
  signal: ['signal', 'sent'],
  send: ['job', 'stored'],
  cancel: ['message', 'cancelled'],
  skip: ['dead letter', 'skipped'],
  purge: ['message', 'deleted'],
  correct: ['payload', 'replaced'],
  moveTimer: ['timer', 'moved'],
  cancelTimer: ['timer', 'deleted'],
  endSaga: ['instance', 'ended'],
  runSchedule: ['extra run', 'requested'],
  replay: ['message', 'replayed'],
  setLimits: ['group', 'given other limits'],
  resetLimits: ['group', 'returned to the limits in its code'],
  unsubscribe: ['message', 'cancelled or skipped, and the subscription removed'],
}

const ofRelatives: Partial<Record<Effect, string>> = {
  cancelled: 'Child jobs that are cancelled too',
  redriven: 'Parents and child jobs that are redriven too',
}

/** A number of the things that an action counts, such as `2 dead letters`. */
export function countedFor(
  action: Name,
  count: number,
  formatCount: (count: number) => string = String,
): string {
  return `${formatCount(count)} ${wordings[action][0]}${count === 1 ? '' : 's'}`
}

/** Says what an action would do, or has done: one sentence on the selected messages, and one on each other effect. */
export function describeEffects(
  action: Name,
  effects: Effects,
  {
    isPlan,
    count = selectedIn(effects),
    formatCount = String,
  }: { readonly isPlan: boolean; readonly count?: number; readonly formatCount?: (count: number) => string },
): [headline: string, ...others: string[]] {
  const cleaningUp = effects.cleaningUp?.selected
  return [
    `${countedFor(action, count, formatCount)} ${isPlan ? 'would be ' : ''}${wordings[action][1]}.`,
    ...(cleaningUp ? [`Workflows among them that now clean up: ${formatCount(cleaningUp)}.`] : []),
    ...Object.entries(ofRelatives).flatMap(([effect, subject]) => {
      const relatives = effects[effect as Effect]?.relatives
      return relatives ? `${subject}: ${formatCount(relatives)}.` : []
    }),
  ]
}

/** Says what a plan would do. The sentence on a refused one promises nothing. */
export function describePlan(
  action: Name,
  { count, effects, refusal }: Pick<ActionPlan, 'count' | 'effects' | 'refusal'>,
  formatCount: (count: number) => string = String,
): string {
  return refusal === undefined
    ? describeEffects(action, effects, { isPlan: true, count, formatCount }).join(' ')
    : `${countedFor(action, count, formatCount)} selected. Nothing would be changed.`
}

/** The number of all messages that change, whether they were selected or not. */
export function totalOf(effects: Effects): number {
  return Object.values(effects).reduce((sum, { selected, relatives }) => sum + selected + relatives, 0)
}
