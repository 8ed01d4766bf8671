import type { Logger } from '@litebus/core'
import type { OpenConnection } from './connection.ts'
import { onScratchChannel } from './scratch-channel.ts'
import { mayNotLook, readServerClose, type ServerClose } from './server-close.ts'
import { assertQueue } from './topology/apply-topology.ts'
import type { SubscriptionSetup } from './subscription-setup.ts'
import { keepsItsOrder, type AmqpQueue, type AmqpTopology } from './topology/topology.ts'

/**
 * Declares the source, or checks that it exists, before consuming. Uses a temporary channel, since a missing queue
 * would close the channel that still holds deliveries.
 */
export async function checkSource(
  { driver }: OpenConnection,
  source: string,
  { declared, mode }: { readonly declared: AmqpQueue | undefined; readonly mode: AmqpTopology['mode'] },
): Promise<void> {
  if (declared !== undefined && mode !== 'verify') {
    await onScratchChannel(driver, (channel) => assertQueue(channel, declared))
    return
  }
  try {
    await onScratchChannel(driver, (channel) => channel.checkQueue(source))
  } catch (error) {
    // Consuming needs fewer permissions than the check, and reports any remaining problem itself.
    if (!mayNotLook(readServerClose(error))) throw error
  }
}

/** Logs guarantees that a new subscription's queue lacks or that could not be checked. */
export function tellOfSource(
  { options: { topology, logger }, defaultLimit, deadLetters, request: { source } }: SubscriptionSetup,
  declared: AmqpQueue | undefined,
): void {
  const limit = defaultLimit.of(declared)
  if (limit !== undefined && !deadLetters.areKept(declared)) {
    logger.warn('the broker drops messages of this queue that exceed its default delivery limit', {
      source,
      limit,
      advice: 'declare the queue with a deadLetter, with ordered: true, or with a higher deliveryLimit',
    })
  }
  if (topology.mode === 'verify' && declared !== undefined && keepsItsOrder(declared)) {
    logger.info('whether this queue keeps its order was not checked: mode verify does not see arguments', {
      source,
      needs: 'x-single-active-consumer, and x-delivery-limit on a quorum queue',
    })
  }
}

/** Logs why the broker closed a consuming channel, and how many deliveries went back with it. */
export function tellOfClose(
  logger: Logger,
  { code, text, consumerTimeout }: ServerClose,
  facts: { readonly source: string; readonly revoked: number },
): void {
  logger.warn('the broker closed a consuming channel', {
    ...facts,
    code,
    reason: text,
    advice: consumerTimeout ? 'a delivery was held longer than consumer_timeout of the broker' : undefined,
  })
}
