import type { BrokerRefusal } from '../driver.ts'
import { innerErrorOf } from '../errors.ts'
import { isRefusal } from '../publishing/refusals.ts'

/** Errors of the protocol by number, as this client passes them on. */
const names: ReadonlyMap<number, string> = new Map([
  [3, 'UNKNOWN_TOPIC_OR_PARTITION'],
  [5, 'LEADER_NOT_AVAILABLE'],
  [10, 'MESSAGE_TOO_LARGE'],
  [17, 'INVALID_TOPIC_EXCEPTION'],
  [18, 'RECORD_LIST_TOO_LARGE'],
  [19, 'NOT_ENOUGH_REPLICAS'],
  [21, 'INVALID_REQUIRED_ACKS'],
  [29, 'TOPIC_AUTHORIZATION_FAILED'],
  [30, 'GROUP_AUTHORIZATION_FAILED'],
  [31, 'CLUSTER_AUTHORIZATION_FAILED'],
  [32, 'INVALID_TIMESTAMP'],
  [37, 'INVALID_PARTITIONS'],
  [38, 'INVALID_REPLICATION_FACTOR'],
  [40, 'INVALID_CONFIG'],
  [43, 'UNSUPPORTED_FOR_MESSAGE_FORMAT'],
  [44, 'POLICY_VIOLATION'],
  [76, 'UNSUPPORTED_COMPRESSION_TYPE'],
  [87, 'INVALID_RECORD'],
])

/** The protocol error name in a client error, if it is listed above. */
export function protocolErrorOf(error: unknown): string | undefined {
  return names.get(codeOf(error) ?? 0)
}

/** The broker's refusal in a record's error, if any. */
export function refusalOf(error: unknown): BrokerRefusal | undefined {
  const protocolError = protocolErrorOf(error)
  return protocolError !== undefined && isRefusal(protocolError) ? { protocolError } : undefined
}

/** True if the topic does not exist or its name is invalid. */
export function isMissingTopic(error: unknown): boolean {
  return [3, 17].includes(codeOf(error) ?? 0)
}

/** True if the error came from a broker; negative codes are the client's own errors. */
export function isAnswer(error: unknown): boolean {
  return (codeOf(error) ?? 0) > 0
}

/**
 * Whether an error text says that a consumer will receive nothing more: it is fenced, or the broker refuses it. The
 * client's log has no error codes.
 */
export function endsMembership(text: string): boolean {
  return /fatal error|fenced|authorization failed|inconsistent group protocol|invalid session timeout/iu.test(
    text,
  )
}

function codeOf(error: unknown): number | undefined {
  const { code } = (innerErrorOf(error) ?? error ?? {}) as { readonly code?: unknown }
  return typeof code === 'number' ? code : undefined
}
