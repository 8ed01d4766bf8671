/* Resumable handlers, and the workflows of packages up to 1.2, reach their bus through a function on their context. */
import { InvalidOperationError, type HandlerContext } from '@litebus/core'
import type { Steps, WorkflowCall } from '../features/workflows/run/run-parts.ts'
import { resumableRules } from './resumable-rules.ts'

const keys: Readonly<Record<'resumable' | 'workflow', symbol>> = {
  resumable: Symbol.for('litebus.resume'),
  workflow: Symbol.for('litebus.runWorkflow'),
}

type Entry<TTransaction> = (
  context: HandlerContext,
  handle: (context: object) => unknown,
  open: WorkflowCall<TTransaction>['open'],
  hasBusSends?: boolean,
  errors?: WorkflowCall<TTransaction>['errors'],
) => Promise<unknown>

/** Those functions, which the context of each handler gets. */
export function earlierStepEntries<TTransaction>(
  steps: Steps<TTransaction>,
): Record<symbol, Entry<TTransaction>> {
  const callOf = (
    ...[, handle, open, hasBusSends, errors]: Parameters<Entry<TTransaction>>
  ): WorkflowCall<TTransaction> => ({
    message: undefined,
    open,
    hasBusSends,
    errors,
    terms: {},
    handle: (_, own) => handle(own),
  })
  return {
    [keys.workflow]: (...given) => steps.runWorkflow(given[0], callOf(...given)),
    [keys.resumable]: (context, handle, open, hasBusSends = true) =>
      steps.runWorkflow(context, callOf(context, handle, open, hasBusSends), resumableRules),
  }
}

/** Calls such a function. Undefined for a context that no bus has created. */
export function earlierRunnerOf<TTransaction>(
  context: HandlerContext,
  kind: keyof typeof keys,
): Steps<TTransaction>['runWorkflow'] | undefined {
  const entry = Reflect.get(context, keys[kind]) as Entry<TTransaction> | undefined
  if (entry === undefined) return undefined
  return async (own, { message, handle, open, hasBusSends, errors, terms }) => {
    const [option] = Object.keys(terms)
    if (option !== undefined)
      throw new InvalidOperationError(
        `expected a bus that supports the option ${option} of a workflow, found an older one; update its @litebus/bus`,
      )
    return entry(own, handle.bind(undefined, message), open, hasBusSends, errors)
  }
}
