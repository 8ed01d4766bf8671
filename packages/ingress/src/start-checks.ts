import type { Finding } from '@litebus/core/adapter'
import { lossyLimitFaults } from '@litebus/delivery'
import type { ResolvedIngressOptions } from './ingress-options.ts'

/** Warns if nothing would keep a delivery that the ack policy discards. */
export function warnOfLossyDiscards(options: ResolvedIngressOptions): void {
  const { storeEverything, source, logger } = options
  if (storeEverything || !dropsDiscards(options)) return
  logger.warn(
    'messages with an unregistered contract or an invalid body will be lost: set onDiscard or storeEverything, or declare the dead-letter queue of the source',
    { source },
  )
}

/** The ways in which the options and the declaration of the source can lose a message. */
export function lossFindings(options: ResolvedIngressOptions): readonly Finding[] {
  const { storeEverything, authorizeDelivery, source } = options
  const findings: Finding[] = []
  if (dropsDiscards(options) && (!storeEverything || authorizeDelivery !== undefined))
    findings.push({
      check: 'queues',
      severity: storeEverything ? 'warning' : 'error',
      problem: `${source} has no dead-letter queue, so ${storeEverything ? 'messages that authorizeDelivery refuses' : 'unreadable messages'} are lost.`,
      remedy: 'Declare its dead-letter queue in the transport, or set onDiscard in the ingress options.',
    })
  if (lossyLimitFaults({ ...options, allowLossyLimit: false }).length > 0)
    findings.push({
      check: 'queues',
      severity: 'error',
      problem: `${source} has a delivery limit and no dead-letter queue, so the broker drops messages during an outage.`,
      remedy: 'Give it a dead-letter queue, or remove its delivery limit.',
    })
  return findings
}

function dropsDiscards({ onDiscard, transport, source }: ResolvedIngressOptions): boolean {
  return onDiscard === undefined && !transport.capabilitiesOf(source).nativeDeadLetter
}
