import { describe, expect, it, jest } from '@jest/globals'
import { TransportUnavailableError } from '@litebus/core'
import { answering, bench, orderPlaced } from './arrange.ts'

const silent = () => new Promise<void>(() => undefined)
const refusing = () => Promise.reject(new TransportUnavailableError('connection refused'))

/** Starts a relay that has nothing to publish, and returns what it logs about its broker within five seconds. */
async function reasonsOf(probe: () => Promise<void>, { stopsAtOnce = false } = {}) {
  const { relay, transport, clock, logged } = bench()
  const idle = relay({ transport: { ...transport, probe } })
  idle.start()
  if (stopsAtOnce) await idle.stop()
  await clock.advance(5000)
  await idle.stop()
  return logged.filter(({ message }) => message.includes('broker')).map(({ fields }) => fields['reason'])
}

describe('a relay with nothing to publish', () => {
  it.each([
    ['refuses', refusing, 'connection refused'],
    ['never answers', silent, 'does not answer'],
  ])('logs one line if its broker %s at startup', async (_, probe, reason) => {
    expect(await reasonsOf(probe)).toEqual([expect.stringContaining(reason)])
  })

  it('logs nothing if the broker responds, or after a stop', async () => {
    expect(await reasonsOf(() => Promise.resolve())).toEqual([])
    expect(await reasonsOf(silent, { stopsAtOnce: true })).toEqual([])
  })
})

describe('a relay that has lost its broker', () => {
  it.each([
    ['refuses', refusing],
    ['never answers', silent],
  ])('leases nothing while the broker %s, and continues when it is back', async (_, failingProbe) => {
    const { relay, transport, clock, outbox, storage } = bench()
    let isDown = true
    const failure = { category: 'DEPENDENCY', code: 'CONNECTION_LOST' } as const
    await using subject = relay({
      transport: {
        ...answering(transport, () =>
          isDown ? { status: 'unavailable', failure } : { status: 'confirmed' },
        ),
        probe: (destination) =>
          isDown ? (destination === undefined ? failingProbe : refusing)() : Promise.resolve(),
      },
    })
    for (let n = 0; n < 20; n++) await outbox.enqueue(orderPlaced, { id: String(n) })
    subject.start()
    await clock.advance(35_000)
    const lease = jest.spyOn(storage.outbox, 'lease')
    await clock.advance(120_000)
    expect(await subject.drain()).toBe(false)
    subject.resume()
    expect(lease).not.toHaveBeenCalled()
    isDown = false
    await clock.advance(60_000)
    expect((await storage.outbox.query({ states: ['succeeded'] })).records).toHaveLength(20)
  })
})
