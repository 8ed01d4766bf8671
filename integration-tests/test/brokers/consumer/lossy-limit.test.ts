import { expect, it } from '@jest/globals'
import type { Transport } from '@litebus/core'
import { openConsumer } from '../../../support/consumer/open-consumer.ts'
import { openIngress } from '../../../support/ingress/open-ingress.ts'
import { describeTransports } from '../../../support/transports/describe-transports.ts'
import { testedTransports } from '../../../support/transports/tested-transports.ts'

/** The same source, as if nobody had declared where its dead letters go. */
function withoutDeadLetter(transport: Transport): Transport {
  return {
    ...transport,
    capabilitiesOf: (name) => ({ ...transport.capabilitiesOf(name), nativeDeadLetter: false }),
  }
}

await describeTransports(
  'a source with a delivery limit',
  ({ profile, withPath }) => {
    const { limited } = profile.kinds

    it('declares it, and is refused without a dead-letter target unless that is explicitly allowed', () =>
      withPath(async (path) => {
        expect(limited?.deliveryLimit).toBe(3)
        // Service Bus has no source without a limit.
        const { deliveryLimit, parksBeyondLimit = false } = profile.kinds.plain
        expect(deliveryLimit !== undefined).toBe(parksBeyondLimit)
        const source = await path.fixture.createDestination('limited')
        const lossy = { source, wrap: withoutDeadLetter }
        const names = /nativeDeadLetter.*deliveryLimit of 3.*allowLossyLimit/
        await expect(openConsumer(path, lossy)).rejects.toThrow(names)
        await expect(openIngress(path, lossy)).rejects.toThrow(names)
        for (const options of [{ source }, { ...lossy, allowLossyLimit: true }]) {
          expect((await openConsumer(path, options)).consumer.state).toBe('idle')
          expect((await openIngress(path, options)).ingress.state).toBe('idle')
        }
      }))
  },
  testedTransports.filter(({ profile }) => profile.kinds.limited !== undefined),
)
