/* The marks by which `@litebus/bus` and the packages that wrap it recognize workflows, also across copies of a package. */
import { type WorkflowTerms, processWide } from '@litebus/core/adapter'

/**
 * The options of each workflow, by the `handle` function that `defineWorkflow` has made for it. Copies of a handler keep
 * that function. Of a handler that wraps it, only `acceptsSteps` is known.
 *
 * `checkWorkflows` calls the functions in this map. So add a wrapper only if it has no effects of its own.
 */
export const workflowTerms: WeakMap<object, WorkflowTerms> = processWide('workflowTerms', () => new WeakMap())

/**
 * Has an entry for each send middleware that joins a transaction of the application. The entry tells whether the calling
 * code is in such a transaction. `checkWorkflows` runs no send middleware, so it asks here.
 */
export const ambientTransactions: WeakMap<object, () => boolean> = processWide(
  'ambientTransactions',
  () => new WeakMap(),
)
