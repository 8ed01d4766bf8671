import type { Logger } from '@litebus/core'
import type { DeliveryFacts } from '@litebus/core/adapter'
import type { OpenConnection } from './connection.ts'
import { onScratchChannel } from './scratch-channel.ts'
import { mayNotLook, readServerClose, type ServerClose } from './server-close.ts'
import type { SubscriptionSetup } from './subscription-setup.ts'
import { declareQueue } from './topology/declare-queue.ts'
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
    await declareQueue(driver, declared)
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
  {
    options: { topology, logger, limitsInArguments },
    defaultLimit,
    deadLetters,
    request: { source },
  }: SubscriptionSetup,
  declared: AmqpQueue | undefined,
): void {
  const limit = defaultLimit.of(declared)
  if (deadLetters.areUnverified(declared)) {
    logger.warn(
      'the dead-letter target of this queue cannot be verified: the broker drops dead letters that no queue accepts',
      {
        source,
        advice:
          "declare the bindings to a dead-letter queue that accepts every message, or use strategy: 'at-least-once'",
      },
    )
  } else if (limitsInArguments.has(source) && !deadLetters.areKept(declared)) {
    logger.warn('the broker drops messages of this queue that exceed its x-delivery-limit', {
      source,
      limit: declared?.deliveryLimit,
      advice: 'declare the queue with a deadLetter, unless a policy gives it a dead-letter exchange',
    })
  } else if (limit !== undefined && !deadLetters.areKept(declared)) {
    logger.warn('the broker drops messages of this queue that exceed its default delivery limit', {
      source,
      limit,
      advice:
        'it was created without a delivery limit: raise that by a policy, or empty and recreate the queue',
    })
  }
  if (topology.mode === 'verify' && declared !== undefined && keepsItsOrder(declared)) {
    logger.info('whether this queue keeps its order was not checked: mode verify does not see arguments', {
      source,
      needs: 'x-single-active-consumer, and x-delivery-limit on a quorum queue',
    })
  }
}

/**
 * Warns once if an undeclared queue may have the default delivery limit. AMQP does not report a queue's type, but only
 * quorum queues count redeliveries.
 */
export function createLimitCheck({
  options,
  defaultLimit,
  request: { source },
}: SubscriptionSetup): (facts: DeliveryFacts) => void {
  let isDone = false
  return ({ deliveryCount }) => {
    if (isDone || deliveryCount === undefined) return
    isDone = true
    const limit = defaultLimit.atWorst({ name: source })
    if (limit === undefined) return
    options.logger.warn(
      'the broker may drop messages of this undeclared quorum queue at its default delivery limit',
      {
        source,
        limit,
        advice:
          'give the queue a dead-letter exchange or a higher delivery limit, and list it in topology.queues',
      },
    )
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
