import type { ResolvedIngressOptions } from './ingress-options.ts'

/** Warns if nothing would keep a delivery that the ack policy discards. */
export function warnOfLossyDiscards(options: ResolvedIngressOptions): void {
  const { storeEverything, onDiscard, transport, source, logger } = options
  if (storeEverything || onDiscard !== undefined || transport.capabilitiesOf(source).nativeDeadLetter) return
  logger.warn(
    'messages with an unregistered contract or an invalid body will be lost: set onDiscard or storeEverything, or declare the dead-letter queue of the source',
    { source },
  )
}
