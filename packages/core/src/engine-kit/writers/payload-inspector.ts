import { jsonLosses, jsonLossesButDates, placesOfDates } from '../../api/contracts/json-losses.ts'
import type { MessageContract } from '../../api/contracts/message-contract.ts'
import { PayloadError } from '../../api/errors/errors.ts'
import type { Logger } from '../../ports/logger.ts'
import { ignoreRejection } from '../../util/time/ignore-rejection.ts'

/**
 * Checks whether JSON serialization would change a message.
 *
 * @throws PayloadError in strict mode, if it would be changed.
 */
export type PayloadInspector = (contract: MessageContract<unknown>, message: unknown) => void

/**
 * In non-strict mode, how many messages per contract have their dates checked against the schema. Each check costs a
 * second serialization.
 */
const trials = 100

/** Refuses what JSON would change, or logs the first such message of each contract. */
export function createPayloadInspector({
  strict,
  logger,
}: {
  readonly strict: boolean
  readonly logger: Logger
}): PayloadInspector {
  const told = new Set<string>()
  const tried = new Map<string, number>()
  return (contract, message) => {
    const { name, version, serializer } = contract
    // A custom serializer may support any value.
    if (serializer !== undefined) return
    if (strict) {
      const loss = lossOf(contract, message, { triesDates: true })
      if (loss === undefined) return
      throw new PayloadError(
        `expected a message of ${name} version ${String(version)} that JSON carries unchanged, found ${loss}; convert it, or give the contract a serializer`,
      )
    }
    if (told.has(name)) return
    const count = tried.get(name) ?? 0
    if (count < trials) tried.set(name, count + 1)
    const loss = lossOf(contract, message, { triesDates: count < trials })
    if (loss === undefined) return
    told.add(name)
    logger.warn('JSON serialization changes a message: its receiver gets different values', {
      contractName: name,
      contractVersion: version,
      loss,
    })
  }
}

/** Describes what the receiver would lose; undefined if the message arrives unchanged. */
function lossOf(
  { schema }: MessageContract<unknown>,
  message: unknown,
  { triesDates }: { readonly triesDates: boolean },
): string | undefined {
  const losses = jsonLosses(message)
  if (losses.length === 0) return undefined
  if (schema === undefined) return losses.join(', ')
  const others = jsonLossesButDates(message)
  if (others.length > 0) return others.join(', ')
  return !triesDates || restoresDates(schema, message) ? undefined : losses.join(', ')
}

/** Whether the schema converts the date strings back to dates, as `z.coerce.date()` does. */
function restoresDates(schema: NonNullable<MessageContract<unknown>['schema']>, message: unknown): boolean {
  try {
    const sent = JSON.stringify(message)
    const answer = schema['~standard'].validate(JSON.parse(sent))
    // Ignore the result of an asynchronous schema: the write would have to await it twice.
    ignoreRejection(answer)
    if (!('value' in answer)) return false
    return (
      JSON.stringify(answer.value) === sent &&
      placesOfDates(answer.value).join() === placesOfDates(message).join()
    )
  } catch {
    return false
  }
}
