import type { MessageContract } from '../contracts/message-contract.ts'
import { ArgumentError } from '../errors/errors.ts'
import type { MessageBusContext } from './bus-context.ts'
import { defineHandler } from './define-handler.ts'
import type { HandlerReturn, HandlingContext, MessageHandler } from './message-handler.ts'

/** The payload that a handler gets for a contract. For a union of contracts, it is the union of their payloads. */
export type MessageOf<TContract> = TContract extends MessageContract<infer T> ? T : never

/** Options of {@link defineHandlers}. They apply to each contract. */
export interface HandlersOptions<TContract, TTransaction = unknown> extends Omit<
  MessageHandler<unknown, TTransaction>,
  'contract' | 'name' | 'handle' | 'batch' | 'keyRules'
> {
  /** The contracts of the messages. */
  readonly contracts: readonly TContract[]
  /** Handles a message of any of these contracts. `context.contract.name` tells which. */
  readonly handle: (
    message: MessageOf<TContract>,
    context: HandlingContext<TTransaction> & MessageBusContext<TTransaction>,
  ) => HandlerReturn
}

/**
 * Declares one function as the handler of several contracts. Spread the result into `handlers`.
 *
 * @throws ArgumentError without contracts, or as `defineHandler` does.
 *
 * @example
 * ```ts
 * import { defineContract, defineHandlers } from '@litebus/core'
 *
 * const paid = defineContract<{ id: string; cents: number }>({ name: 'paid', version: 1 })
 * const shipped = defineContract<{ id: string }>({ name: 'shipped', version: 1 })
 * const handlers = defineHandlers({
 *   contracts: [paid, shipped],
 *   handle: ({ id }, { contract }) => console.log(contract.name, id),
 * })
 * ```
 */
export function defineHandlers<
  const TContracts extends readonly MessageContract<unknown>[],
  TTransaction = unknown,
>(
  options: HandlersOptions<TContracts[number], TTransaction> & { readonly contracts: TContracts },
): MessageHandler<MessageOf<TContracts[number]>, TTransaction>[] {
  const { contracts, ...rest } = Object(options) as HandlersOptions<MessageContract<never>, TTransaction>
  const given: unknown = contracts
  if (!Array.isArray(given) || given.length === 0)
    throw new ArgumentError('expected a list of contracts in contracts, found none; pass at least one')
  return contracts.map((contract) => defineHandler({ ...rest, contract })) as unknown as MessageHandler<
    MessageOf<TContracts[number]>,
    TTransaction
  >[]
}
