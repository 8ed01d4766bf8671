import { ArgumentError, type BusContext } from '@litebus/core'
import { optionFaults } from '@litebus/core/adapter'
import { checkWorkflowsKey } from '@litebus/core/internal'
import type { CheckWorkflowsOptions, WorkflowReport } from './types.ts'

interface Checkable {
  readonly [checkWorkflowsKey]?: (options: CheckWorkflowsOptions) => Promise<WorkflowReport>
}

/**
 * Tells whether the workflows of a new release fit the jobs that are in flight. It calls each workflow with the stored
 * steps of each of its unfinished jobs and dead letters, and stops at the first call that has no stored outcome.
 *
 * Pass a bus that has all handlers of the service, and do not start it. In NestJS, pass the `MessageBusService`. No step
 * runs and the check writes nothing, but **the code outside steps does run**.
 *
 * @throws OptionsError if the storage belongs to another service or partition.
 * @throws InvalidOperationError if the storage has no trace of this bus, or does not support the check.
 * @throws StoreUnavailableError if a store cannot be read, or an encryption key is missing or wrong.
 *
 * @example
 * ```ts
 * import { checkWorkflows, type MessageBus } from '@litebus/bus'
 *
 * declare const bus: MessageBus
 * const { hasPassed, findings } = await checkWorkflows(bus)
 * if (!hasPassed) console.error(findings)
 * ```
 */
export async function checkWorkflows<TTransaction>(
  bus: Pick<BusContext<TTransaction>, 'send'>,
  options: CheckWorkflowsOptions = {},
): Promise<WorkflowReport> {
  const { [checkWorkflowsKey]: check } = Object(bus) as Checkable
  if (check === undefined)
    throw new ArgumentError(
      'expected a bus from createBus, or the MessageBusService of NestJS, found another value; if it is one of these, update @litebus/bus or @litebus/nestjs',
    )
  const faults = optionFaults('', options, { shape: { onProgress: 'function?' } })
  if (faults.length > 0) throw new ArgumentError(`checkWorkflows: ${faults.join('; ')}`)
  return check(options)
}
