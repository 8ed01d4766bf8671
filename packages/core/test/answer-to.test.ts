import { describe, expect, it } from '@jest/globals'
import { systemClock } from '../src/index.ts'
import { boundCalls, withTimeout, withTimeoutOr } from '../src/adapter.ts'

const never = (): Promise<never> => Promise.withResolvers<never>().promise
const patient = { clock: systemClock, limitMs: 600_000 }
const hasty = { clock: systemClock, limitMs: 1 }

describe("a wait for a client's answer", () => {
  it('rejects with the abort reason when the connection is lost', async () => {
    const lost = new AbortController()
    const waiting = withTimeout(never(), { ...patient, signal: lost.signal })
    lost.abort(new Error('the socket closed'))
    await expect(waiting).rejects.toThrow('the socket closed')
  })

  it('rejects with the timeout error even if the timeout closes the connection', async () => {
    const lost = new AbortController()
    const onLate = (): Error => {
      lost.abort()
      return new Error('late')
    }
    await expect(withTimeout(never(), { ...hasty, signal: lost.signal, onLate })).rejects.toThrow('late')
    expect(await withTimeoutOr<string, undefined>(never(), hasty, undefined)).toBeUndefined()
  })

  it('releases a result that arrives after the timeout, but not a timely result', async () => {
    const released = Promise.withResolvers<string>()
    const late = Promise.withResolvers<string>()
    expect(await withTimeout(Promise.resolve('in time'), patient, released.resolve)).toBe('in time')
    await expect(withTimeout(late.promise, hasty, released.resolve)).rejects.toThrow('no answer within 1 ms')
    late.resolve('late')
    expect(await released.promise).toBe('late')
  })

  it('bounds the named methods of a client, which keep their receiver and arguments', async () => {
    const client = {
      base: 1,
      add(more: number) {
        return Promise.resolve(this.base + more)
      },
      hang: never,
    }
    const bound = boundCalls(client, ['add', 'hang'], hasty)
    expect(await bound.add(2)).toBe(3)
    await expect(bound.hang()).rejects.toThrow('no answer within 1 ms')
  })
})
