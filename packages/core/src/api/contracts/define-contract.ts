import type { StandardSchemaV1 } from '@standard-schema/spec'
import { ArgumentError } from '../errors/errors.ts'
import { contractFaults, copyContract } from './contract-faults.ts'
import type { ContractWithInput, MessageContract } from './message-contract.ts'

/**
 * Declares a contract; senders pass the input type of its schema, and handlers receive the output type.
 *
 * @throws ArgumentError listing every fault: an unknown option, or an invalid name, version, schema, upcaster or
 * serializer.
 *
 * @example
 * ```ts
 * import { defineContract } from '@litebus/core'
 * import { z } from 'zod'
 *
 * const schema = z.object({ id: z.string() })
 * const orderPlaced = defineContract({ name: 'order.placed', version: 1, stream: 'orders', schema })
 * ```
 */
export function defineContract<T, TInput>(
  contract: Omit<MessageContract<T>, 'schema'> & { readonly schema: StandardSchemaV1<TInput, T> },
  // Inside a generic function, TypeScript cannot resolve this condition, and would accept neither `T` nor `TInput`.
  // Wrapping both branches in an object and reading its property makes it accept both.
): ContractWithInput<T, (unknown extends TInput ? { type: T } : { type: TInput })['type']>
/** Declares a contract whose senders and handlers use the same type. */
export function defineContract<T>(contract: MessageContract<T>): MessageContract<T>
export function defineContract<T>(contract: MessageContract<T>): MessageContract<T> {
  const faults = contractFaults(contract)
  if (faults.length > 0) throw new ArgumentError(faults.join('; '))
  return Object.freeze(copyContract(contract))
}
