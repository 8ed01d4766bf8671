import {
  ArgumentError,
  defineHandler,
  InvalidOperationError,
  type HandlerContext,
  type HandlerResult,
  type MessageHandler,
} from '@litebus/core'
import { optionFaults } from '@litebus/core/adapter'
import { wiringKey, wiringOf } from '@litebus/core/internal'
import { errorClassFaults, type ErrorClass } from './error-classes.ts'
import type { WorkflowCall } from './run-parts.ts'
import type { OpenTransaction } from './types.ts'

interface Options<T, TTransaction> extends Omit<MessageHandler<T, TTransaction>, 'handle'> {
  readonly storage?: object
  readonly errors?: readonly ErrorClass[]
  readonly transaction?: OpenTransaction<TTransaction>
  readonly handle: (message: T, context: never) => unknown
}

/** Runs the function of a handler with steps. */
export type RunSteps<TTransaction> = (
  context: HandlerContext,
  call: WorkflowCall<TTransaction>,
) => Promise<unknown>

/** Makes an ordinary handler of one with steps. `runnerOf` finds the bus of a context. */
export function withSteps<T, TTransaction>(
  label: 'workflow' | 'resumable handler',
  options: Options<T, TTransaction>,
  runnerOf: (context: HandlerContext) => RunSteps<TTransaction> | undefined,
): MessageHandler<T, TTransaction> {
  const { storage, transaction, handle, errors, ...rest } = Object(options) as typeof options
  const { busSendsAsStep } = wiringOf(rest)
  Reflect.deleteProperty(rest, wiringKey)
  const shape = { storage: 'object?', transaction: 'function?', handle: 'function' } as const
  const faults = [
    ...optionFaults('handler.', { storage, transaction, handle }, { shape }),
    ...errorClassFaults(errors),
  ]
  if (errors !== undefined && label !== 'workflow')
    faults.push(`expected no errors on a ${label}, found it; use defineWorkflow`)
  for (const name of ['transactional', 'maxPerCommit', 'batch'].filter((one) => one in rest))
    faults.push(`expected no ${name} on a ${label}, found it; use context.transactionalStep`)
  if (faults.length > 0) throw new ArgumentError(faults.join('; '))
  return defineHandler<T, TTransaction>({
    ...rest,
    acceptsSteps: true,
    handle(message, context) {
      const run = runnerOf(context)
      if (run === undefined || context.transaction !== undefined)
        throw new InvalidOperationError(
          `expected the ${label} of ${rest.contract.name} in a bus and outside a transaction, found it elsewhere; pass it to createBus as it is`,
        )
      const call = (own: object): unknown => handle.call(options, message, own as never)
      return run(context, {
        handle: call,
        open: transaction,
        hasBusSends: busSendsAsStep,
        errors,
      }) as Promise<HandlerResult>
    },
  })
}
