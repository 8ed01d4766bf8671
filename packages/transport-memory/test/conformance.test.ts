import { describe, it } from '@jest/globals'
import { registerSuite, transportConformance } from '@litebus/conformance'
import { useVirtualTime } from '../../../integration-tests/support/time/virtual-time.ts'
import { memoryProfile, openMemoryFixture } from './memory-fixture.ts'

// Some cases publish in every turn until the transport has reconnected.
useVirtualTime({ turnsPerMs: 1 })

for (const stress of [false, true]) {
  registerSuite(
    transportConformance({
      adapter: stress ? 'memory under stress' : 'memory',
      profile: memoryProfile(),
      open: (scope) => Promise.resolve(openMemoryFixture(scope)),
      stress,
    }),
    { describe, it },
  )
}
