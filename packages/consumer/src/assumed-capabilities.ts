import type { RetryProfile, Transport } from '@litebus/core'

/**
 * The transport as a consumer sees it when it dead-letters. Without a `deadLetterDestination`, the consumer relies on a
 * dead-letter target that the source declares, even if the transport cannot verify it.
 */
export function assumedCapabilities({
  transport,
  retry,
}: {
  readonly transport: Transport
  readonly retry: RetryProfile
}): Pick<Transport, 'capabilitiesOf' | 'probe'> {
  if (retry.deadLetterDestination !== undefined) return transport
  return {
    probe: (...args) => transport.probe(...args),
    capabilitiesOf(source) {
      const capabilities = transport.capabilitiesOf(source)
      return capabilities.unverifiedDeadLetter === true
        ? { ...capabilities, nativeDeadLetter: true }
        : capabilities
    },
  }
}
