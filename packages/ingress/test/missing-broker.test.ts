import { describe, expect, it } from '@jest/globals'
import type { Transport } from '@litebus/core'
import { memoryTransport } from '@litebus/transport-memory'
import { bench } from './arrange.ts'

describe('an ingress whose subscription takes long', () => {
  it.each([
    ['logs an unresponsive broker within five seconds', new Promise<void>(() => undefined), 1],
    ['logs nothing if the broker responds, as during a group join', Promise.resolve(), 0],
  ])('%s, and works when it is subscribed', async (_, probed, lines) => {
    const parts = bench()
    const sound = memoryTransport({ broker: parts.broker })
    const comes = Promise.withResolvers<undefined>()
    const transport: Transport = {
      ...sound,
      probe: () => probed,
      consumer: { subscribe: (...given) => comes.promise.then(() => sound.consumer.subscribe(...given)) },
    }
    const ingress = parts.ingress({ transport })
    const started = ingress.start()
    await parts.clock.advance(5000)
    expect(parts.logged.filter(({ level }) => level === 'warn')).toHaveLength(lines)
    parts.order('a')
    comes.resolve(undefined)
    await started
    await parts.clock.advance(1000)
    expect(await parts.rows()).toHaveLength(1)
    await ingress.stop()
  })
})
