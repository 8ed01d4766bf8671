import { afterAll, beforeAll, describe, it } from '@jest/globals'
import { registerSuite, transportConformance } from '@litebus/conformance'
import {
  openServiceBusFixture,
  serviceBusProfile,
  type SourceKind,
} from '../../../../packages/transport-azure-service-bus/test/support/service-bus-fixture.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import type { ServiceBusPlace } from '../../../support/services/servicebus/service-bus-place.ts'

const sources: readonly SourceKind[] = ['queue', 'subscription', 'session queue']
/** It takes no larger messages than the standard tier. */
const options = { maxMessageBytes: 200_000 }
/** The most that it accepts. */
const maxDeliveryCount = 10

await describeWithServices(
  'the Azure Service Bus transport on the official emulator',
  ['startServiceBusEmulator'],
  ({ startServiceBusEmulator }) => {
    let server: ServiceBusPlace & AsyncDisposable

    beforeAll(async () => {
      server = await startServiceBusEmulator()
    }, 600_000)
    afterAll(async () => {
      await server[Symbol.asyncDispose]()
    })

    for (const source of sources) {
      registerSuite(
        transportConformance({
          adapter: `emulator, ${source}`,
          profile: {
            ...serviceBusProfile(source, options, maxDeliveryCount),
            refusingDestination: false,
            topology: false,
          },
          open: (scope) => openServiceBusFixture(scope, source, { server, options, maxDeliveryCount }),
        }),
        { describe, it },
      )
    }
  },
)
