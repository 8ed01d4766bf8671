import { ArgumentError } from '../errors/errors.ts'
import { contractFaults, copyContract } from './contract-faults.ts'
import type { MessageContract } from './message-contract.ts'

/**
 * Declares a contract; the type of the message comes from the schema or from the type argument.
 *
 * @throws ArgumentError listing every fault: an unknown option, or an invalid name, version, schema, upcaster or
 * serializer.
 */
export function defineContract<T>(contract: MessageContract<T>): MessageContract<T> {
  const faults = contractFaults(contract)
  if (faults.length > 0) throw new ArgumentError(faults.join('; '))
  return Object.freeze(copyContract(contract))
}
