import { expect, it, jest } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { manualClock } from '@litebus/conformance'
import { defineContract, silentLogger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { encryption, keys, secret } from '../../../support/payloads/keys.ts'

const job = defineContract<string>({ name: 'job', version: 1 })

/** A bus that has fetched its key, from a provider that then throws. */
async function open(more = {}) {
  const clock = manualClock()
  const warn = jest.fn()
  const provider = { isDown: false, failures: 0 }
  const fetchKey = (id: string) => {
    if (!provider.isDown || id !== 'k1') return keys[id as 'k1']
    provider.failures += 1
    throw new Error(secret)
  }
  const bus = createBus({
    storage: memoryStorage({ clock }),
    handlers: [{ contract: job, handle: () => undefined }],
    sendOnly: true,
    encryption: { ...encryption, keys: fetchKey, ...more },
    logger: { ...silentLogger, warn },
    clock,
  })
  await bus.start()
  provider.isDown = true
  return {
    ...bus,
    clock,
    warn,
    provider,
    isDegraded: async () =>
      (await bus.health()).parts.find(({ name }) => name === 'encryption')?.degraded === true,
    async sendFor(seconds: number) {
      for (let second = 0; second < seconds; second++) {
        await bus.send(job, 'a')
        await clock.advance(1000)
      }
    },
  }
}

it('a failing refresh backs off, warns, and degrades health until it succeeds', async () => {
  await using bus = await open()
  await bus.clock.advance(300_000)
  expect(await bus.isDegraded()).toBe(false)
  await bus.sendFor(120)
  expect(bus.provider.failures).toBe(7)
  expect(bus.warn).toHaveBeenCalledWith(
    expect.stringContaining('cannot be refreshed'),
    expect.objectContaining({ keyId: 'k1' }),
  )
  expect(JSON.stringify(bus.warn.mock.calls)).not.toContain(secret)
  expect(await bus.isDegraded()).toBe(true)
  bus.provider.isDown = false
  await bus.sendFor(10)
  expect(await bus.isDegraded()).toBe(false)
})

it('health recovers if the key is no longer used', async () => {
  await using bus = await open()
  await bus.clock.advance(300_000)
  await bus.sendFor(1)
  expect(await bus.isDegraded()).toBe(true)
  await bus.clock.advance(300_000)
  expect(await bus.isDegraded()).toBe(false)
})

it('a key is not used beyond maxKeyAgeMs, until its provider returns it again', async () => {
  await using bus = await open({ maxKeyAgeMs: 20_000 })
  await bus.sendFor(20)
  expect(bus.provider.failures).toBeGreaterThan(0)
  await expect(bus.sendFor(1)).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
  bus.provider.isDown = false
  await bus.clock.advance(1000)
  await bus.sendFor(1)
})

it.each([0, 999, Number.NaN, '1h'])('refuses a maxKeyAgeMs of %s', async (maxKeyAgeMs) => {
  await expect(open({ maxKeyAgeMs })).rejects.toThrow('expected encryption.maxKeyAgeMs')
})
