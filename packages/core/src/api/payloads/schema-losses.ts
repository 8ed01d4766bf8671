import { validateNow } from '../contracts/contract-registry.ts'
import { unrestoredLosses } from '../contracts/json-losses.ts'
import type { MessageContract } from '../contracts/message-contract.ts'
import { agrees } from '../contracts/plain-data.ts'
import { isLiteBusError } from '../errors/litebus-error.ts'
import { runWork, wait, type Work } from './maybe-async.ts'

/**
 * Lists the values that JSON changes for a reader with the contract's schema. `received` is the schema's result for
 * `parsed`, which is `value` after JSON.
 *
 * A change is harmless if the schema undoes it, as `z.coerce.date()` does. It is also harmless if the schema makes the
 * same of both forms, for example because it strips the field.
 */
export function* lossesDespiteSchema(
  contract: MessageContract<unknown>,
  value: unknown,
  { parsed, received }: { readonly parsed: unknown; readonly received: unknown },
): Work<readonly string[]> {
  const losses = unrestoredLosses(value, received)
  if (losses.length === 0) return losses
  try {
    const intended = yield* wait(validateNow(contract, value))
    if (agrees(received, received, intended)) return []
    if (agrees(received, yield* wait(validateNow(contract, parsed)), intended)) return []
  } catch (error) {
    // The state of a saga has the schema's output type, which the schema need not accept.
    if (!isLiteBusError(error, 'PAYLOAD_INVALID')) throw error
  }
  const kept = unrestoredLosses(value, received, true)
  return kept.length > 0 ? kept : losses
}

/** The same for a result or a state, given its JSON text. `received` is what its reader gets. */
export async function storedValueLosses(
  contract: MessageContract<unknown>,
  value: unknown,
  { text, received }: { readonly text: string; readonly received: unknown },
): Promise<readonly string[]> {
  return runWork(lossesDespiteSchema(contract, value, { parsed: JSON.parse(text), received }))
}
