import { TopologyMismatchError } from '@litebus/core'
import type { BrokerRefusal } from '../driver.ts'
import { isRefusal } from '../publishing/refusals.ts'

/** The protocol error name in a client error; undefined if the error is not a broker response. */
export function protocolErrorOf(error: unknown): string | undefined {
  return causesOf(error)
    .map(({ type }) => type)
    .find((type): type is string => typeof type === 'string' && /^[A-Z_]+$/u.test(type))
}

/** A refusal after an earlier attempt that may have been stored, so the write's outcome is unknown. */
export class RefusedInDoubt extends Error {
  override readonly name = 'RefusedInDoubt'
}

/** The broker's refusal in a write error, if any. */
export function refusalOf(error: unknown): BrokerRefusal | undefined {
  if (error instanceof RefusedInDoubt) return undefined
  // Thrown before anything is sent.
  if (causesOf(error).some(({ name }) => name === 'KafkaJSNotImplemented'))
    return { protocolError: 'UNSUPPORTED_COMPRESSION_TYPE' }
  const protocolError = protocolErrorOf(error)
  return protocolError !== undefined && isRefusal(protocolError) ? { protocolError } : undefined
}

/** True if the error is a broker response, so a retry on another connection would fail the same way. */
export function isAnswer(error: unknown): boolean {
  return protocolErrorOf(error) !== undefined
}

/** The error to report if this client can never read further in the topic; undefined if a retry may help. */
export function unreadable(error: unknown, topic: string): TopologyMismatchError | undefined {
  const causes = causesOf(error)
  const missing = causes.find(({ name }) => name === 'KafkaJSNotImplemented')
  if (missing !== undefined)
    return new TopologyMismatchError(
      `expected a codec for every record batch of ${topic}, found that KafkaJS has none (${String(missing.message)}): ` +
        'register it in CompressionCodecs of kafkajs, or use confluentClient',
      { cause: error },
    )
  // KafkaJS passes all records of a batch as arguments of one call, which can overflow the stack.
  const isOverflow = causes.some(
    ({ name, message }) => name === 'RangeError' && String(message).includes('call stack'),
  )
  if (!isOverflow) return undefined
  return new TopologyMismatchError(
    `expected record batches in ${topic} of at most some 100 000 records, found one with more than KafkaJS can take: ` +
      'start Node.js with a larger --stack-size, or use confluentClient',
    { cause: error },
  )
}

interface Cause {
  readonly name?: unknown
  readonly message?: unknown
  readonly type?: unknown
  readonly cause?: unknown
  /** The errors of a request to create topics, one per topic. */
  readonly errors?: readonly unknown[]
}

/** An error and what caused it, from the outside in. */
function causesOf(error: unknown): readonly Cause[] {
  const causes: Cause[] = []
  for (let cause = error; cause !== null && typeof cause === 'object' && causes.length < 5;) {
    causes.push(cause)
    cause = (cause as Cause).cause ?? (cause as Cause).errors?.[0]
  }
  return causes
}
