import { ArgumentError } from '@litebus/core'
import type { Context } from '../options.ts'
import { rerunsOf } from '../reruns.ts'
import { sendsOf } from '../sends/sends.ts'
import { stepRerunsOf } from '../step-reruns/step-reruns.ts'
import { signalsOf } from '../workflows/signals.ts'
import { changesOf } from './changes.ts'
import type { Action, ActionApproval, Actions, Planner } from './types.ts'

/** The permission that a user interface must require for each action. None of them implies another. */
export const actionPermissions: {
  readonly [Name in Action['action']]: Name extends 'rerun' | 'signal' | 'send'
    ? Name
    : 'act' | 'edit' | 'purge'
} = Object.freeze({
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

/** Creates the actions. `guard` says why the database role may not repeat or delete work. */
export function createActions(context: Context, guard: () => Promise<string | undefined>): Actions {
  const plannerOf = (request: Action): Planner<Action> => {
    if (!Object.hasOwn(actionPermissions, request.action))
      throw new ArgumentError(
        `expected action to be one of ${Object.keys(actionPermissions).join(', ')}, found another value`,
      )
    if (request.action === 'rerun')
      return ('fromStep' in request ? stepRerunsOf : rerunsOf)(context, guard) as Planner<Action>
    if (request.action === 'signal') return signalsOf(context, guard) as Planner<Action>
    return (request.action === 'send' ? sendsOf : changesOf)(context, guard) as Planner<Action>
  }
  return {
    preview: async (action: Action) => plannerOf(action).preview(action),
    act: async (action: Action, approval: ActionApproval) => plannerOf(action).act(action, approval),
  } as Actions
}
