import { describe, expect, it } from '@jest/globals'
import { StoreUnavailableError } from '@litebus/core'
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

  it.each([
    [1, 'nothing', {}, {}],
    [0, 'onDiscard', {}, { onDiscard: { deadLetter: 'billing.dead' } }],
    [0, 'the broker', { deadLetter: 'billing.dead' }, {}],
  ])('logs %i warnings if %s keeps discarded deliveries', async (count, _keeper, queue, options) => {
    const parts = bench([{ name: 'billing', ...queue }])
    await using ingress = parts.ingress(options)
    await ingress.start()
    expect(parts.logged.filter(({ message }) => message.includes('will be lost'))).toHaveLength(count)
  })

  it('needs an inbox that stores unknown contracts for storeEverything', () => {
    expect(() => bench().ingress({ storeEverything: true })).toThrow('allowUnknownContracts')
  })
})
