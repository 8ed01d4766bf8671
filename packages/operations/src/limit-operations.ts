import type { LimitPatch } from '@litebus/core/adapter'
import type { Actions } from './actions/types.ts'
import { readShape, text } from './arguments.ts'
import { limitStatusOf, type LimitAction, type LimitOperations, type LimitRequest } from './limits.ts'
import type { Context } from './options.ts'
import { requireGroup } from './workers.ts'

/** Creates the operations on limits. Their changes are actions that plan for themselves. */
export function createLimitOperations(context: Context, actions: Actions): LimitOperations {
  const change = async (action: LimitAction['action'], request: LimitRequest & LimitPatch): Promise<void> => {
    const { actor, reason, ...fields } = { ...request }
    await actions.act({ ...fields, action }, { actor, reason })
  }
  return {
    async limits(group) {
      await requireGroup(context, readShape({ group: text }, { group }).group)
      return limitStatusOf(group, await context.store.instances(), await context.control.limits.current())
    },
    setLimits: (request) => change('setLimits', request),
    resetLimits: (request) => change('resetLimits', request),
  }
}
