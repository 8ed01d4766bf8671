/*
 * Outsiders may be able to write to a source, so the tenant in a header is used only if the application trusts the
 * publishers. It is not dropped unasked either, since partitions, erasure and the keys of a tenant depend on it.
 */
import {
  InboxIngressError,
  isLiteBusError,
  wireHeaders,
  type Clock,
  type Failure,
  type InboundMessage,
} from '@litebus/core'
import type { Mutable } from '@litebus/core/adapter'
import { classifyFailure, readHeaders, type WireMetadata } from '@litebus/core/internal'

/** What an application has said about the publishers of a source. */
interface PublisherTrust {
  /** Whether their tenant and idempotency key are used. */
  readonly trustApplicationHeaders: boolean
  /** Whether their tenant is used or dropped; undefined if the application has not decided. */
  readonly trustTenant?: boolean | undefined
}

/** Returns a fault if the two options contradict each other. */
export function trustFaults({ trustApplicationHeaders, trustTenant }: PublisherTrust): readonly string[] {
  return trustApplicationHeaders && trustTenant === false
    ? [
        'trustTenant: false contradicts trustApplicationHeaders: true, which keeps the tenant: remove one of them',
      ]
    : []
}

/** Whether the tenant of a delivery is passed on. */
export function keepsTenant({ trustApplicationHeaders, trustTenant }: PublisherTrust): boolean {
  return trustApplicationHeaders || trustTenant === true
}

/**
 * Reads the headers of a delivery, without those that its publisher is not trusted with.
 *
 * @throws InboxIngressError for a missing or malformed header, and for a tenant while `trustTenant` is unset.
 */
export function readTrustedHeaders(
  message: InboundMessage,
  options: PublisherTrust & { readonly clock: Clock },
): Mutable<WireMetadata> {
  const metadata: Mutable<WireMetadata> = readHeaders(message, {
    trustApplicationHeaders: options.trustTenant !== false,
    nowMs: options.clock.now(),
  })
  if (metadata.tenantId !== undefined && !keepsTenant(options)) {
    const expected = 'the option trustTenant for a message with a tenant'
    throw new InboxIngressError(
      `expected ${expected}, found it unset; in the options of the ingress or consumer, set trustTenant: true if you trust all publishers of this source, or false to drop the tenant, and then redrive the message`,
      { deliveryFault: { part: 'tenant', header: wireHeaders.tenantId, expected } },
    )
  }
  if (!options.trustApplicationHeaders && metadata.idempotencyKey !== undefined)
    delete metadata.idempotencyKey
  return metadata
}

/** The failure of a refused delivery. A dead letter on a broker has no error text, so its code names a missing option. */
export function failureOfRefusal(error: unknown): Failure {
  return isLiteBusError(error) && error.deliveryFault?.part === 'tenant'
    ? { category: 'VALIDATION', code: 'TRUST_TENANT_UNSET' }
    : classifyFailure(error)
}
