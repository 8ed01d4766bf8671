import type { Delivery, Subscription } from '@litebus/core/adapter'
import type { SqsCalls } from '../../src/calls.ts'
import { resolveSqsOptions, type SqsTransportOptions } from '../../src/options.ts'
import { createQueues } from '../../src/queues.ts'
import { createSqsSubscription } from '../../src/subscription.ts'

/** Subscribes to a FIFO queue behind scripted calls. */
export function subscribe(
  calls: SqsCalls,
  onDelivery: (delivery: Delivery) => void,
  maxInFlight = 10,
  given: SqsTransportOptions = {},
): Promise<Subscription> {
  const options = resolveSqsOptions(given)
  return createSqsSubscription({
    options,
    calls,
    queues: createQueues(options, calls),
    request: { source: 'orders.fifo', maxInFlight, prefetch: maxInFlight, scans: false },
    onDelivery,
    afterwards: () => undefined,
    closedSignal: new AbortController().signal,
  })
}
