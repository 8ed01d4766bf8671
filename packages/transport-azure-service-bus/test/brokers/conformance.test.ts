import { describe, it } from '@jest/globals'
import { registerSuite, transportConformance } from '@litebus/conformance'
import { openServiceBusFixture, serviceBusProfile, type SourceKind } from '../support/service-bus-fixture.ts'

const sources: readonly SourceKind[] = ['queue', 'subscription', 'session queue']

for (const source of sources) {
  registerSuite(
    transportConformance({
      adapter: `Azure Service Bus, ${source}`,
      profile: serviceBusProfile(source),
      open: (scope) => openServiceBusFixture(scope, source),
    }),
    { describe, it },
  )
}
