import type { Failure } from '@litebus/core'
import { publishFailures } from '@litebus/core/adapter'
import type { BrokerRefusal } from '../driver.ts'

/** Errors after which it is certain that the broker stored nothing of a request, and would refuse it again. */
const refusals: ReadonlySet<string> = new Set([
  'CLUSTER_AUTHORIZATION_FAILED',
  'INVALID_RECORD',
  'INVALID_REQUIRED_ACKS',
  'INVALID_TIMESTAMP',
  'INVALID_TOPIC_EXCEPTION',
  'MESSAGE_TOO_LARGE',
  'NOT_ENOUGH_REPLICAS',
  'POLICY_VIOLATION',
  'RECORD_LIST_TOO_LARGE',
  'TOPIC_AUTHORIZATION_FAILED',
  'UNSUPPORTED_COMPRESSION_TYPE',
  'UNSUPPORTED_FOR_MESSAGE_FORMAT',
])

/** Refusals caused by the state of the topic or producer, not by any particular message. */
const states: ReadonlySet<string> = new Set([
  'INVALID_REQUIRED_ACKS',
  'NOT_ENOUGH_REPLICAS',
  'UNSUPPORTED_COMPRESSION_TYPE',
])

/** Whether an error of the protocol says that nothing of a request is stored, and that trying again would not help. */
export function isRefusal(protocolError: string): boolean {
  return refusals.has(protocolError)
}

/** Whether one message of a request can have been the reason of its refusal. */
export function isAboutMessages({ protocolError }: BrokerRefusal): boolean {
  return !states.has(protocolError) && !isAccess(protocolError)
}

/** Maps a refusal to the failure in a publish outcome. */
export function failureOf({ protocolError }: BrokerRefusal): Failure {
  if (protocolError.endsWith('TOO_LARGE')) return publishFailures.messageTooLarge
  if (isAccess(protocolError)) return { category: 'AUTHORIZATION', code: 'KAFKA_ACCESS_REFUSED' }
  const category = states.has(protocolError) ? 'DEPENDENCY' : 'VALIDATION'
  return { category, code: `KAFKA_${protocolError}` }
}

function isAccess(protocolError: string): boolean {
  return protocolError.endsWith('AUTHORIZATION_FAILED')
}
