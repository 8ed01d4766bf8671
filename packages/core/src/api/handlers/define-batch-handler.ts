import { ArgumentError } from '../errors/errors.ts'
import { optional, type OptionShape } from '../../util/options/option-rules.ts'
import { optionFaults, optionsOf, rangeFaults } from '../../util/options/read-options.ts'
import type { MessageBusContext } from './bus-context.ts'
import type { ClockContext } from './handler-context.ts'
import { noTimeoutBudget } from '../../policies/attempts.ts'
import { handlerShape } from './handler-faults.ts'
import type {
  HandlerBatching,
  HandlerReturn,
  MessageHandler,
  TransactionalContext,
} from './message-handler.ts'
import type { BusContext } from './message-sender.ts'

/** One message of a batch. */
export interface BatchItem<T, TTransaction = unknown> {
  /** The decoded message. */
  readonly message: T
  /** The context of this message. What you send through it inherits this message's tenant and correlation id. */
  readonly context: TransactionalContext<TTransaction> & BusContext<TTransaction>
}

/** What the messages of a batch share. */
export type BatchContext<TTransaction = unknown> = Pick<
  TransactionalContext<TTransaction>,
  'transaction' | 'signal' | 'stopping'
>

/** Options of {@link defineBatchHandler}. */
export interface BatchHandlerOptions<T, TTransaction = unknown> extends Omit<
  MessageHandler<T, TTransaction>,
  'handle' | 'batch' | 'transactional' | 'maxPerCommit' | 'keyRules'
> {
  /**
   * Maximum number of messages per call, from 1 to 1000. The handler is called with the messages that are ready, and
   * never waits for a batch to fill.
   * @defaultValue 100
   */
  readonly maxMessages?: number
  /**
   * Runs the handler without the bus's middleware. Middleware wraps one message at a time, so it cannot run around a
   * batch. If the bus has middleware, you must set this option, or you get an `OptionsError`.
   * @defaultValue false
   */
  readonly skipMiddleware?: boolean
  /**
   * Handles one or more messages. Messages with the same ordering key are in order. If the function throws, or returns
   * `retry`, `postpone` or `reject`, the whole batch rolls back.
   */
  readonly handle: (
    items: readonly BatchItem<T, TTransaction>[],
    context: BatchContext<TTransaction>,
  ) => HandlerReturn
}

const defaultMaxMessages = 100

const shape: OptionShape<BatchHandlerOptions<unknown>> = {
  contract: handlerShape.contract,
  name: handlerShape.name,
  group: handlerShape.group,
  maxAttempts: handlerShape.maxAttempts,
  backoff: handlerShape.backoff,
  finalErrors: handlerShape.finalErrors,
  ...noTimeoutBudget,
  timeoutMs: handlerShape.timeoutMs,
  acceptsSteps: handlerShape.acceptsSteps,
  maxMessages: optional.integer(defaultMaxMessages, { min: 1, max: 1000 }),
  skipMiddleware: handlerShape.transactional,
  handle: 'function',
}

/**
 * Declares a handler that takes several messages in one transaction of the store. A failed batch is split until the
 * failing message runs alone; only that run counts as an attempt.
 *
 * @throws ArgumentError when contract or function are missing, or an option is not valid.
 *
 * @example
 * ```ts
 * import { defineBatchHandler, defineContract } from '@litebus/core'
 * import type { PostgresTransaction } from '@litebus/storage-postgres'
 *
 * const handler = defineBatchHandler<{ url: string }, PostgresTransaction>({
 *   contract: defineContract({ name: 'page-viewed', version: 1 }),
 *   async handle(items, { transaction }) {
 *     const urls = items.map(({ message }) => message.url)
 *     await transaction.query('insert into views (url) select unnest($1::text[])', [urls])
 *   },
 * })
 * ```
 */
export function defineBatchHandler<T, TTransaction>(
  options: Omit<BatchHandlerOptions<T, TTransaction>, 'handle'> & {
    readonly handle: (
      items: readonly (BatchItem<T, TTransaction> & { readonly context: MessageBusContext<TTransaction> })[],
      context: BatchContext<TTransaction> & ClockContext,
    ) => HandlerReturn
  },
): MessageHandler<T, TTransaction> {
  const given = options as unknown as BatchHandlerOptions<unknown>
  const malformed = optionFaults('handler.', given, { shape })
  const faults = malformed.length > 0 ? malformed : rangeFaults('handler.', given, shape)
  if (faults.length > 0) throw new ArgumentError(faults.join('; '))
  const {
    maxMessages = defaultMaxMessages,
    skipMiddleware = false,
    handle,
    ...common
  } = optionsOf<object>(options, shape) as typeof options
  const handleOne: MessageHandler<T, TTransaction>['handle'] = (message, context) =>
    batch.handle([{ message, context }])
  const batch: HandlerBatching<TTransaction> = {
    insteadOf: handleOne,
    maxMessages,
    skipMiddleware,
    handle(untyped) {
      type Item = Parameters<typeof handle>[0][number]
      const items = untyped as readonly [Item, ...Item[]]
      const { transaction, signal, stopping, now } = items[0].context
      return handle(items, { transaction, signal, stopping, now })
    },
  }
  return Object.freeze<MessageHandler<T, TTransaction>>({
    ...common,
    transactional: true,
    batch,
    handle: handleOne,
  })
}
