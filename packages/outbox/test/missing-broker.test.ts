import { describe, expect, it } from '@jest/globals'
import { TransportUnavailableError } from '@litebus/core'
import { bench } from './arrange.ts'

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
    ['never answers', silent, 'found no answer'],
  ])('logs one line if its broker %s at startup', async (_, probe, reason) => {
    expect(await reasonsOf(probe)).toEqual([expect.stringContaining(reason)])
  })

  it('logs nothing if the broker responds, or after a stop', async () => {
    expect(await reasonsOf(() => Promise.resolve())).toEqual([])
    expect(await reasonsOf(silent, { stopsAtOnce: true })).toEqual([])
  })
})
