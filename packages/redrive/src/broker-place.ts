import { InvalidOperationError, OptionsError, type Transport } from '@litebus/core'
import { resolveOptions, withDefaults } from '@litebus/core/adapter'
import { definedOptions } from '@litebus/core/internal'
import { browsingShape, shape, type BrokerPlaceOptions, type Optional } from './broker-options.ts'
import { browse } from './browse-broker.ts'
import { openBroker, showsOnlyHeads } from './open-broker.ts'
import type { DeadLetterPlace } from './place.ts'

/**
 * The dead letters of a broker. One subscription holds the messages that were read, and requeues them when the place is
 * closed.
 */
export function brokerPlace(options: BrokerPlaceOptions): DeadLetterPlace {
  const { options: resolved, checks } = resolveOptions<BrokerPlaceOptions, Optional>(
    'broker place',
    options,
    {
      shape,
    },
  )
  if (checks.faults.length > 0) throw new OptionsError('broker place', checks.faults)
  const { transport, source, name, principal } = resolved
  const { perMessageAck, deliveryLimit } = transport.capabilitiesOf(source)
  return {
    name,
    keepsHeaderTypes: transport.keepsHeaderTypes === true,
    // A getter, since SQS reports the retention only after the queue was opened.
    get retentionMs() {
      const assumed = perMessageAck ? Number.POSITIVE_INFINITY : resolved.retentionMs
      return options.retentionMs ?? transport.capabilitiesOf(source).retentionMs ?? assumed
    },
    ...definedOptions({ trace: traceOf(transport, source), principal }),
    ...(deliveryLimit !== undefined && isCounted(transport, source)
      ? {
          cost: `a redrive counts as a delivery of each remaining message; after ${String(deliveryLimit)} deliveries the broker moves it to its own dead-letter queue`,
        }
      : {}),
    async open(limit, { onlyLooks = false } = {}) {
      if (onlyLooks && transport.browser !== undefined)
        return browse(transport.browser, withDefaults(options, browsingShape), { name, limit })
      // The SQS transport knows a queue's delivery limit only after a probe. Any other error surfaces on subscribing.
      if (transport.scanner === undefined) await transport.probe(source).catch(() => undefined)
      const { deliveryLimit } = transport.capabilitiesOf(source)
      if (deliveryLimit !== undefined && !isCounted(transport, source)) {
        throw new InvalidOperationError(
          `expected a dead-letter queue that keeps messages no matter how often they are read, found a delivery limit of ${String(deliveryLimit)} on ${source}: the broker would drop them; remove the limit from the queue first`,
        )
      }
      if (transport.system === 'rabbitmq' && !resolved.keepsReturned) {
        throw new InvalidOperationError(
          `expected confirmation that ${source} keeps requeued messages, found a RabbitMQ queue, which may drop them after 20 deliveries: make it a classic queue or set its x-delivery-limit to -1, and confirm that with keepsReturned`,
        )
      }
      return openBroker(resolved, { name, limit, onlyLooks })
    },
  }
}

/** The side effects or limits of reading. */
function traceOf(transport: Transport, source: string): string | undefined {
  const { perMessageAck, browseMaySkip } = transport.capabilitiesOf(source)
  if (showsOnlyHeads(transport, source))
    return 'reading counts as a delivery, and a FIFO queue shows only the first message of each group at any limit: repeat a redrive or purge until it finds none'
  if (perMessageAck && transport.browser === undefined)
    return 'reading counts as a delivery: dead letters are requeued and marked as redelivered'
  return browseMaySkip === true
    ? 'the entity is partitioned, so a plan may miss dead letters: plan again after the redrive'
    : undefined
}

/**
 * Whether the delivery limit is safe: browsing does not count towards it, and messages that exceed it are
 * dead-lettered, not dropped.
 */
function isCounted(transport: Transport, source: string): boolean {
  const { nativeDeadLetter, parksBeyondLimit = nativeDeadLetter } = transport.capabilitiesOf(source)
  return parksBeyondLimit && transport.browser !== undefined
}
