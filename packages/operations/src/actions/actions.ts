/* The life of an action: a draft becomes a plan, whose bounds confine the change, and the result is read from the audit. */
import { ArgumentError } from '@litebus/core'
import type { Effects } from '@litebus/core/adapter'
import { isUuid, selectedIn, uuidV7 } from '@litebus/core/internal'
import { readRequest } from '../arguments.ts'
import { draftLimits, isChangeOfLimits } from '../limit-changes.ts'
import { choicesOf } from '../notes/describe.ts'
import { RefusedActionError } from '../notes/refusal.ts'
import type { Context } from '../options.ts'
import { refusalOfRole } from '../redrives/guard.ts'
import { draftRedrive, readRedriven } from '../redrives/redrive.ts'
import { draftReplay } from '../replay/draft.ts'
import { draftRerun } from '../reruns.ts'
import { draftSend } from '../sends/sends.ts'
import { draftStepRerun } from '../step-reruns/step-reruns.ts'
import { draftSignal } from '../workflows/signals.ts'
import { draftChange } from './changes.ts'
import type { Draft, Terms } from './draft.ts'
import { relativesIn, shortfallOf } from './shortfall.ts'
import { takeTurn, type Turn } from './turns.ts'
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
  replay: 'act',
  setLimits: 'act',
  resetLimits: 'act',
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
      isUuid(id)
        ? ((await context.work.effectsOf(id)) ??
          (await readRedriven(context, id)) ??
          context.store.claims.effectsOf(id))
        : undefined,
  } as Actions
}

function requireKnown({ action }: Action): void {
  if (!Object.hasOwn(actionPermissions, action))
    throw new ArgumentError(
      `expected action to be one of ${Object.keys(actionPermissions).join(', ')}, found another value`,
    )
}

async function preview(context: Context, action: Action): Promise<ActionPlan> {
  requireKnown(action)
  const [actionId, countedAt] = [uuidV7(), await nowOf(context)]
  const terms = {
    actionId,
    storedBy: countedAt,
    states: undefined,
    left: Infinity,
    isPreview: true,
    isPlanned: true,
  }
  const { effects, omitted, notes, refusal, states, details } = await draftOf(context, action, terms)
  const [count, relatives] = [selectedIn(effects), relativesIn(effects)]
  return {
    ...{ count, effects, omitted, notes, countedAt },
    bounds: {
      actionId,
      limit: count,
      storedBy: countedAt.toISOString(),
      ...(states && { states }),
      ...(relatives > 0 && { relatives }),
    },
    choices: choicesOf([...(refusal ? [refusal] : []), ...omitted, ...notes]),
    ...(refusal && { refusal }),
    ...details,
  }
}

async function act(context: Context, action: Action, given: ActionApproval): Promise<ActionResult> {
  const approval = readRequest('approval', given)
  requireKnown(action)
  const actionId = approval.actionId?.toLowerCase()
  // No other call can have an id that this one generates.
  if (actionId === undefined) return perform(context, action, { ...approval, actionId: uuidV7() }, undefined)
  await using turn = await takeTurn(context, action, actionId, approval.signal)
  const signal = AbortSignal.any([turn.lost, ...(approval.signal ? [approval.signal] : [])])
  return await perform(context, action, { ...approval, actionId, signal }, turn)
}

async function perform(
  context: Context,
  action: Action,
  {
    actor,
    reason,
    states,
    signal,
    onProgress,
    actionId,
    ...bounds
  }: ActionApproval & { readonly actionId: string },
  turn: Turn | undefined,
): Promise<ActionResult> {
  const readAudit = (): Promise<Effects | undefined> => {
    if (action.action === 'redrive') return readRedriven(context, actionId)
    // A replay records its own progress, and is continued until it has finished.
    if (action.action === 'replay') return Promise.resolve(undefined)
    return (isChangeOfLimits(action) ? context.store.claims : context.work).effectsOf(actionId)
  }
  const earlier = turn && (await readAudit())
  const left = (bounds.limit ?? Infinity) - selectedIn(earlier)
  // A finished action may no longer have a plan, as when it has deleted its timer.
  if (earlier !== undefined && (left <= 0 || isOfOneObject(action))) {
    const shortfall = shortfallOf({ limit: 0, relatives: bounds.relatives ?? 0 }, earlier)
    return { actionId, count: selectedIn(earlier), effects: earlier, omitted: [], notes: [], ...shortfall }
  }
  const storedBy = bounds.storedBy === undefined ? await nowOf(context) : new Date(bounds.storedBy)
  const terms = {
    actionId,
    storedBy,
    states,
    left,
    isPreview: false,
    isPlanned: bounds.storedBy !== undefined,
  }
  const draft = await draftOf(context, action, terms)
  if (draft.refusal !== undefined) throw new RefusedActionError(draft.refusal, context.words)
  // Without a limit, an action could follow a flood of new messages for ever.
  const { limit = selectedIn(earlier) + selectedIn(draft.effects) } = bounds
  const { relatives = bounds.limit === undefined ? relativesIn(earlier) + relativesIn(draft.effects) : 0 } =
    bounds
  signal?.throwIfAborted()
  if (turn) turn.end = {}
  const { unfinished, ...own } = await draft
    .perform({
      approval: { actor, reason, actionId },
      limit,
      signal,
      readDone: async () => new Set(earlier === undefined ? [] : await context.work.changedBy(actionId)),
      report(progress) {
        onProgress?.(progress)
      },
    })
    .catch((error: unknown) => {
      if (turn && error instanceof RefusedActionError) turn.end = { isUnused: turn.isFirst }
      throw error
    })
  // A repeated send finds the job of the first call, and stores nothing itself.
  const sentBefore =
    turn && action.action === 'send' ? await context.store.claims.effectsOf(actionId) : undefined
  const recorded = (sentBefore?.sent && sentBefore) ?? own.effects ?? (await readAudit())
  const effects = recorded ?? {}
  const isUnaudited = action.action === 'replay' || action.action === 'send' || isChangeOfLimits(action)
  if (turn)
    turn.end = {
      isUnused: turn.isFirst && recorded === undefined,
      effects: isUnaudited ? recorded : undefined,
    }
  return {
    ...shortfallOf({ limit, relatives }, effects, { missed: own.missed, explained: unfinished }),
    ...own,
    ...{ actionId, count: selectedIn(effects), effects },
    omitted: [...draft.omitted, ...(own.omitted ?? [])],
    notes: own.notes ?? draft.notes,
  }
}

/** Such an action is finished once it has an effect, even if its caller passes no limit. */
function isOfOneObject(action: Action): boolean {
  return (
    isChangeOfLimits(action) ||
    ['moveTimer', 'cancelTimer', 'endSaga', 'runSchedule', 'correct'].includes(action.action)
  )
}

async function draftOf(context: Context, action: Action, terms: Terms): Promise<Draft> {
  const draft = await draftByKind(context, action, terms)
  const ofRole = guarded.includes(action.action) ? await refusalOfRole(context) : undefined
  return { ...draft, refusal: ofRole ?? draft.refusal }
}

function draftByKind(context: Context, action: Action, terms: Terms): Promise<Draft> {
  if (action.action === 'redrive') return draftRedrive(context, action, terms)
  if (action.action === 'replay') return draftReplay(context, action, terms)
  if (isChangeOfLimits(action)) return draftLimits(context, action, terms)
  if (action.action === 'signal') return draftSignal(context, action, terms)
  if (action.action === 'send') return draftSend(context, action, terms)
  if (action.action !== 'rerun') return draftChange(context, action, terms)
  return 'fromStep' in action ? draftStepRerun(context, action, terms) : draftRerun(context, action, terms)
}

/** By the clock of the store, which also stamps its messages. */
async function nowOf({ timers }: Context): Promise<Date> {
  return new Date((await timers.state()).now)
}
