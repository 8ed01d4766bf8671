import { AsyncLocalStorage } from 'node:async_hooks'
import type { Telemetry } from '@litebus/core'
import type { Delivery, TransportConsumer } from '@litebus/core/adapter'
import { unrecorded } from '@litebus/core/internal'

/** Suppresses the broker client's own instrumentation, since `telemetry` already records a span per delivery. */
export function recordedConsumer(consumer: TransportConsumer, telemetry: Telemetry): TransportConsumer {
  if (telemetry.unrecorded === undefined) return consumer
  return {
    subscribe(request, onDelivery) {
      // Run callbacks in the original async context, so that handlers stay instrumented.
      const outside = AsyncLocalStorage.snapshot()
      const recorded: typeof request = {
        ...request,
        recorded: true,
        onRevoked: () => {
          outside(() => request.onRevoked?.())
        },
      }
      return unrecorded(telemetry, () =>
        consumer.subscribe(recorded, (delivery) => {
          outside(onDelivery, settledUnrecorded(delivery, telemetry))
        }),
      )
    },
  }
}

function settledUnrecorded(delivery: Delivery, telemetry: Telemetry): Delivery {
  return {
    ...delivery,
    accept: () => unrecorded(telemetry, () => delivery.accept()),
    returnToQueue: (how) => unrecorded(telemetry, () => delivery.returnToQueue(how)),
    discard: (why) => unrecorded(telemetry, () => delivery.discard(why)),
  }
}
