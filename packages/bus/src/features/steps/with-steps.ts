import {
  ArgumentError,
  defineHandler,
  InvalidOperationError,
  type HandlerResult,
  type MessageHandler,
} from '@litebus/core'
import { optionFaults } from '@litebus/core/adapter'
import { wiringKey, wiringOf } from '@litebus/core/internal'
import { errorClassFaults, type ErrorClass } from './error-classes.ts'
import type { OpenTransaction } from './types.ts'

/** The keys under which the context of each handler has {@link Resume}. Unlike a mark on the handler, they survive wrappers. */
export const resumeKeys: Readonly<Record<StepWriter, symbol>> = {
  resumable: Symbol.for('litebus.resume'),
  workflow: Symbol.for('litebus.runWorkflow'),
}

/** The kinds of handlers with steps. */
export type StepWriter = 'workflow' | 'resumable'

/** Runs a handler on the stored steps of its message. `context` may be a copy that a wrapper has made. */
export type Resume<TTransaction> = (
  context: object,
  handle: (context: object) => unknown,
  open: OpenTransaction<TTransaction> | undefined,
  busSendsAsStep?: boolean,
  errors?: readonly ErrorClass[],
) => Promise<unknown>

interface Options<T, TTransaction> extends Omit<MessageHandler<T, TTransaction>, 'handle'> {
  readonly storage?: object
  readonly errors?: readonly ErrorClass[]
  readonly transaction?: OpenTransaction<TTransaction>
  readonly handle: (message: T, context: never) => unknown
}

/** Makes an ordinary handler of one with steps. */
export function withSteps<T, TTransaction>(
  writer: StepWriter,
  options: Options<T, TTransaction>,
): MessageHandler<T, TTransaction> {
  const label = writer === 'workflow' ? writer : 'resumable handler'
  const { storage, transaction, handle, errors, ...rest } = Object(options) as typeof options
  const { busSendsAsStep } = wiringOf(rest)
  Reflect.deleteProperty(rest, wiringKey)
  const shape = { storage: 'object?', transaction: 'function?', handle: 'function' } as const
  const faults = [
    ...optionFaults('handler.', { storage, transaction, handle }, { shape }),
    ...errorClassFaults(errors),
  ]
  if (errors !== undefined && writer !== 'workflow')
    faults.push(`expected no errors on a ${label}, found it; use defineWorkflow`)
  for (const name of ['transactional', 'maxPerCommit', 'batch'].filter((one) => one in rest))
    faults.push(`expected no ${name} on a ${label}, found it; use context.transactionalStep`)
  if (faults.length > 0) throw new ArgumentError(faults.join('; '))
  return defineHandler<T, TTransaction>({
    ...rest,
    acceptsSteps: true,
    handle(message, context) {
      const resume = Reflect.get(context, resumeKeys[writer]) as Resume<TTransaction> | undefined
      if (resume === undefined || context.transaction !== undefined)
        throw new InvalidOperationError(
          `expected the ${label} of ${rest.contract.name} in a bus and outside a transaction, found it elsewhere; pass it to createBus as it is`,
        )
      const call = (own: object): unknown => handle.call(options, message, own as never)
      return resume(context, call, transaction, busSendsAsStep, errors) as Promise<HandlerResult>
    },
  })
}
