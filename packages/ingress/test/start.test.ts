import { describe, expect, it } from '@jest/globals'
import { StoreUnavailableError } from '@litebus/core'
import { memoryTransport } from '@litebus/transport-memory'
import { bench } from './arrange.ts'

describe('the start of an ingress', () => {
  it('costs no delivery while the store is unavailable, however often it is repeated', async () => {
    const parts = bench([{ name: 'billing', deliveryLimit: 3, deadLetter: 'billing.dead' }])
    let isDown = true
    const probe = () => (isDown ? Promise.reject(new StoreUnavailableError('down')) : Promise.resolve())
    parts.before = probe
    parts.order('a')
    for (let run = 0; run < 5; run++) {
      const restarted = parts.ingress({ probe })
      await restarted.start()
      await parts.clock.advance(1000)
      await restarted.stop()
      expect(restarted.counts().deliveries).toBe(0)
    }
    await using ingress = parts.ingress({ probe })
    await ingress.start()
    await expect(ingress.probe()).rejects.toThrow('suspended')
    isDown = false
    await parts.clock.advance(2000)
    expect(await parts.rows()).toHaveLength(1)
  })

  it('ends without subscribing if the probe hangs', async () => {
    const parts = bench()
    await using ingress = parts.ingress({ probe: () => new Promise(() => undefined) })
    await Promise.all([ingress.start(), parts.clock.advance(5000)])
    expect(ingress.state).toBe('suspended')
  })

  it('is refused if nothing would keep its discards', () => {
    expect(() => bench().ingress({ allowLossyDiscards: false })).toThrow(
      "set onDiscard: { deadLetter: 'billing.dead' }",
    )
  })

  it.each([
    ['onDiscard', {}, { onDiscard: { deadLetter: 'billing.dead' } }],
    ['the broker', { deadLetter: 'billing.dead' }, {}],
  ])('succeeds if %s keeps its discards', async (_keeper, queue, options) => {
    const parts = bench([{ name: 'billing', ...queue }])
    await using ingress = parts.ingress({ allowLossyDiscards: false, ...options })
    parts.put({ messageId: 'a', headers: {} })
    await ingress.start()
    await parts.clock.advance(1)
    expect(parts.waiting('billing.dead')).toHaveLength(1)
  })

  it('fails if the declared dead-letter queue turns out to be missing', async () => {
    const parts = bench()
    const real = memoryTransport({ broker: parts.broker })
    let nativeDeadLetter = true
    const transport = {
      ...real,
      capabilitiesOf: (name: string) => ({ ...real.capabilitiesOf(name), nativeDeadLetter }),
    }
    const ingress = parts.ingress({ transport, allowLossyDiscards: false })
    nativeDeadLetter = false
    await expect(ingress.start()).rejects.toMatchObject({ code: 'TOPOLOGY_MISMATCH' })
    expect(ingress.state).toBe('stopped')
  })

  it('needs an inbox that stores unknown contracts for storeEverything', () => {
    expect(() => bench().ingress({ storeEverything: true })).toThrow('allowUnknownContracts')
  })
})
