import { jsonLosses, jsonLossesButDates, placesOfDates } from '../contracts/json-losses.ts'
import type { MessageContract } from '../contracts/message-contract.ts'
import { PayloadError } from '../errors/errors.ts'
import type { Logger } from '../ports/logger.ts'
import { ignoreRejection } from '../time/ignore-rejection.ts'

/**
 * Looks at a message that JSON will carry.
 *
 * @throws PayloadError where it would be changed and that is refused.
 */
export type PayloadInspector = (contract: MessageContract<unknown>, message: unknown) => void

/** Messages of one contract whose dates are sent through its schema where nothing is refused: that costs a second write. */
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
    // Its own serializer may carry everything.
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
    logger.warn('a message arrives as another one than was written: JSON cannot carry it', {
      contractName: name,
      contractVersion: version,
      loss,
    })
  }
}

/** What the other end would miss; undefined where it gets what was written. */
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

/** Whether the schema makes dates of their texts again, as `z.coerce.date()` does. */
function restoresDates(schema: NonNullable<MessageContract<unknown>['schema']>, message: unknown): boolean {
  try {
    const sent = JSON.stringify(message)
    const answer = schema['~standard'].validate(JSON.parse(sent))
    // A schema that has to be waited for is not asked: the write would wait for it twice.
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
