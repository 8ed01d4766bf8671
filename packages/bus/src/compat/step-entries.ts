/* Resumable handlers, and the workflows of packages up to 1.2, reach their bus through a function on their context. */
import type { HandlerContext } from '@litebus/core'
import { runFunction } from '../features/steps/methods.ts'
import { RunEnd } from '../features/steps/run-end.ts'
import type { Steps, WorkflowCall } from '../features/steps/run-parts.ts'
import { resumableRules } from './resumable-rules.ts'

const keys: Readonly<Record<'resumable' | 'workflow', symbol>> = {
  resumable: Symbol.for('litebus.resume'),
  workflow: Symbol.for('litebus.runWorkflow'),
}

type Entry<TTransaction> = (
  context: HandlerContext,
  handle: WorkflowCall<TTransaction>['handle'],
  open: WorkflowCall<TTransaction>['open'],
  hasBusSends?: boolean,
  errors?: WorkflowCall<TTransaction>['errors'],
) => Promise<unknown>

/** Those functions, which the context of each handler gets. */
export function earlierStepEntries<TTransaction>(
  steps: Steps<TTransaction>,
): Record<symbol, Entry<TTransaction>> {
  return {
    [keys.workflow]: (context, handle, open, hasBusSends, errors) =>
      steps.runWorkflow(context, { handle, open, hasBusSends, errors }),
    async [keys.resumable](context, handle, open, hasBusSends = true) {
      const parts = await steps.startRun(context, { writer: 'resumable', open, hasBusSends })
      return parts instanceof RunEnd ? parts.outcome() : runFunction(parts, resumableRules(parts), handle)
    },
  }
}

/** Calls such a function. Undefined for a context that no bus has created. */
export function earlierRunnerOf<TTransaction>(
  context: HandlerContext,
  kind: keyof typeof keys,
): Steps<TTransaction>['runWorkflow'] | undefined {
  const entry = Reflect.get(context, keys[kind]) as Entry<TTransaction> | undefined
  return (
    entry && ((own, { handle, open, hasBusSends, errors }) => entry(own, handle, open, hasBusSends, errors))
  )
}
