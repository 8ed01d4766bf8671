import { expect, it } from '@jest/globals'
import { memoryTransport } from '@litebus/transport-memory'
import { bench, contractHeaders } from './arrange.ts'

const hourMs = 3_600_000

it.each([true, false])(
  'a message that keeps failing is not lost to an undeclared delivery limit, with delayedDelivery %p',
  async (delayedDelivery) => {
    const parts = bench([{ name: 'billing', deliveryLimit: 8 }])
    const broker = memoryTransport({ broker: parts.broker })
    const transport = {
      ...broker,
      capabilitiesOf: (name: string) => {
        const { deliveryLimit, ...capabilities } = broker.capabilitiesOf(name)
        const limit = deliveryLimit === undefined ? {} : { undeclaredDeliveryLimit: deliveryLimit }
        return { ...capabilities, ...limit, delayedDelivery }
      },
    }
    let isBroken = true
    const authorizeDelivery = () => {
      if (isBroken) throw new Error('the directory is away')
      return Promise.resolve(true)
    }
    const subject = parts.ingress({ transport, authorizeDelivery })
    // Its copies are refused at first: there are deliveries left to try again.
    parts.broker.faults.failNextPublish({ status: 'unavailable', times: 3 })
    parts.put({ messageId: 'a', headers: contractHeaders })
    await subject.start()
    await parts.clock.advance(hourMs)
    expect(subject.counts()).toMatchObject({ discarded: 0, acked: 0 })
    expect(subject.counts().deliveries).toBeGreaterThan(10)
    isBroken = false
    await parts.clock.advance(hourMs)
    expect(await parts.rows()).toMatchObject([{ message: { sourceId: 'a' } }])
    await subject.stop()
  },
)
