import { isLiteBusError, type LogFields } from '@litebus/core'
import type { DeliveryPart } from '@litebus/core/adapter'
import { definedOptions, isListedHeader } from '@litebus/core/internal'
import { IngressAckPolicy } from './ingress-ack-policy.ts'

const parts: Readonly<Record<DeliveryPart, true>> = {
  size: true,
  envelope: true,
  identity: true,
  authorization: true,
  headers: true,
  tenant: true,
  contract: true,
  version: true,
  body: true,
  schema: true,
}
const maxExpectedLength = 120

/**
 * What was wrong with a delivery, as log fields: `reason` and, if known, `header`, `expected` and `found`. The values
 * are bounded, since application callbacks may throw LiteBus errors too. Never throws.
 */
export function discardReason(error: unknown): LogFields {
  try {
    const failure = IngressAckPolicy.unwrapException(error)
    const fault = isLiteBusError(failure) ? failure.deliveryFault : undefined
    if (fault === undefined || !Object.hasOwn(parts, fault.part)) return {}
    const { part, header, expected, found } = fault
    return definedOptions<LogFields>({
      reason: part,
      header: typeof header === 'string' && isListedHeader(header) ? header : undefined,
      expected: typeof expected === 'string' ? expected.slice(0, maxExpectedLength) : undefined,
      found: typeof found === 'number' ? found : undefined,
    })
  } catch {
    return {}
  }
}
