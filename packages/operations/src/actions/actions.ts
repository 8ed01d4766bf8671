/* The life of an action: a draft becomes a plan, whose bounds confine the change, and the result is read from the audit. */
import { ArgumentError } from '@litebus/core'
import type { Effects } from '@litebus/core/adapter'
import { isUuid, selectedIn, uuidV7 } from '@litebus/core/internal'
import { readRequest } from '../arguments.ts'
import { choicesOf } from '../notes/describe.ts'
import { RefusedActionError } from '../notes/refusal.ts'
import type { Context } from '../options.ts'
import { refusalOfRole } from '../redrives/guard.ts'
import { draftRedrive, readRedriven } from '../redrives/redrive.ts'
import { draftRerun } from '../reruns.ts'
import { draftSend } from '../sends/sends.ts'
import { draftStepRerun } from '../step-reruns/step-reruns.ts'
import { draftSignal } from '../workflows/signals.ts'
import { draftChange } from './changes.ts'
import type { Draft, Terms } from './draft.ts'
import type { Action, Actions } from './types.ts'
import type { ActionApproval, ActionPlan, ActionResult } from './plan-types.ts'

/** The permission that a user interface must require for each action. None of them implies another. */
export const actionPermissions: {
  readonly [Name in Action['action']]: Name extends 'rerun' | 'signal' | 'send'
    ? Name
    : 'act' | 'edit' | 'purge'
} = Object.freeze({
  redrive: 'act',
  runNow: 'act',
  cancel: 'act',
  skip: 'act',
  moveTimer: 'act',
  runSchedule: 'act',
  correct: 'edit',
  purge: 'purge',
  cancelTimer: 'purge',
  unsubscribe: 'purge',
  endSaga: 'purge',
  rerun: 'rerun',
  signal: 'signal',
  send: 'send',
})

/** The actions that repeat or delete work. The application's database role may not perform them. */
const guarded: readonly Action['action'][] = ['redrive', 'rerun', 'signal', 'send', 'purge', 'correct']

/** Creates the actions. */
export function createActions(context: Context): Actions {
  return {
    preview: (action: Action) => preview(context, action),
    act: (action: Action, approval: ActionApproval) => act(context, action, approval),
    effectsOf: async (id: string) =>
      isUuid(id) ? ((await context.work.effectsOf(id)) ?? readRedriven(context, id)) : undefined,
  } as Actions
}

async function preview(context: Context, action: Action): Promise<ActionPlan> {
  const [actionId, countedAt] = [uuidV7(), await nowOf(context)]
  const terms = { actionId, storedBy: countedAt, states: undefined, left: Infinity, isPreview: true }
  const { effects, omitted, notes, refusal, states, details } = await draftOf(context, action, terms)
  const count = selectedIn(effects)
  return {
    ...{ count, effects, omitted, notes, countedAt },
    bounds: { actionId, limit: count, storedBy: countedAt.toISOString(), ...(states && { states }) },
    choices: choicesOf([...(refusal ? [refusal] : []), ...omitted, ...notes]),
    ...(refusal && { refusal }),
    ...details,
  }
}

async function act(context: Context, action: Action, given: ActionApproval): Promise<ActionResult> {
  const { actor, reason, states, signal, onProgress, ...bounds } = readRequest('approval', given)
  const actionId = bounds.actionId?.toLowerCase() ?? uuidV7()
  const readAudit = (): Promise<Effects | undefined> =>
    action.action === 'redrive' ? readRedriven(context, actionId) : context.work.effectsOf(actionId)
  const resultOf = (effects: Effects = {}, limit = 0): ActionResult => {
    const count = selectedIn(effects)
    return { actionId, count, effects, missed: Math.max(0, limit - count), omitted: [], notes: [] }
  }
  const earlier = bounds.actionId === undefined ? undefined : await readAudit()
  const left = (bounds.limit ?? Infinity) - selectedIn(earlier)
  // A finished action may no longer have a plan, as when it has deleted its timer.
  if (earlier !== undefined && left <= 0) return resultOf(earlier)
  const storedBy = bounds.storedBy === undefined ? await nowOf(context) : new Date(bounds.storedBy)
  const terms = { actionId, storedBy, states, left, isPreview: false }
  const draft = await draftOf(context, action, terms)
  if (draft.refusal !== undefined) throw new RefusedActionError(draft.refusal, context.words)
  // Without a limit, an action could follow a flood of new messages for ever.
  const { limit = selectedIn(earlier) + selectedIn(draft.effects) } = bounds
  signal?.throwIfAborted()
  const own = await draft.perform({
    approval: { actor, reason, actionId },
    limit,
    signal,
    readDone: async () => new Set(earlier === undefined ? [] : await context.work.changedBy(actionId)),
    report(progress) {
      onProgress?.(progress)
    },
  })
  return {
    ...resultOf(own.effects ?? (await readAudit()), limit),
    ...own,
    omitted: [...draft.omitted, ...(own.omitted ?? [])],
    notes: own.notes ?? draft.notes,
  }
}

async function draftOf(context: Context, action: Action, terms: Terms): Promise<Draft> {
  if (!Object.hasOwn(actionPermissions, action.action))
    throw new ArgumentError(
      `expected action to be one of ${Object.keys(actionPermissions).join(', ')}, found another value`,
    )
  const draft = await draftByKind(context, action, terms)
  const ofRole = guarded.includes(action.action) ? await refusalOfRole(context) : undefined
  return { ...draft, refusal: ofRole ?? draft.refusal }
}

function draftByKind(context: Context, action: Action, terms: Terms): Promise<Draft> {
  if (action.action === 'redrive') return draftRedrive(context, action, terms)
  if (action.action === 'signal') return draftSignal(context, action, terms)
  if (action.action === 'send') return draftSend(context, action, terms)
  if (action.action !== 'rerun') return draftChange(context, action, terms)
  return 'fromStep' in action ? draftStepRerun(context, action, terms) : draftRerun(context, action, terms)
}

/** By the clock of the store, which also stamps its messages. */
async function nowOf({ timers }: Context): Promise<Date> {
  return new Date((await timers.state()).now)
}
