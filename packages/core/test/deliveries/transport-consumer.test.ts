import { describe, expect, it } from '@jest/globals'
import { createTransportConsumer, type SubscribeOptions, type SubscribeRequest } from '@litebus/core/adapter'

/** Subscribes, and returns the request that the adapter received. */
async function received(request: SubscribeOptions, maxPrefetch = 100): Promise<SubscribeRequest | undefined> {
  let seen: SubscribeRequest | undefined
  const subscribe = (resolved: SubscribeRequest) => {
    seen = resolved
    return Promise.resolve({ ended: new AbortController().signal } as never)
  }
  await createTransportConsumer('test', subscribe, { maxPrefetch }).subscribe(request, () => undefined)
  return seen
}

describe('the request that an adapter receives', () => {
  it('has maxInFlight as its default prefetch', async () => {
    expect(await received({ source: 'orders', maxInFlight: 7 })).toMatchObject({ prefetch: 7 })
    expect(await received({ source: 'orders', maxInFlight: 7, prefetch: 2 })).toMatchObject({ prefetch: 2 })
  })

  it('is refused for a prefetch above the limit, and has its default capped', async () => {
    await expect(received({ source: 'orders', maxInFlight: 1, prefetch: 6 }, 5)).rejects.toThrow(
      'expected prefetch to be an integer from 1 to 5, found 6',
    )
    expect(await received({ source: 'orders', maxInFlight: 6 }, 5)).toMatchObject({ prefetch: 5 })
  })

  it('has the default prefetch in place of null', async () => {
    expect(await received({ source: 'orders', maxInFlight: 7, prefetch: null as never })).toMatchObject({
      prefetch: 7,
    })
  })

  it('keeps options that are not enumerable', async () => {
    const hidden = Object.defineProperty({ maxInFlight: 1 }, 'source', { value: 'orders' })
    expect(await received(hidden as SubscribeOptions)).toMatchObject({ source: 'orders' })
  })

  it('calls the callbacks on the original request, also those assigned later', async () => {
    const calls: string[] = []
    const subscriber = {
      source: 'orders',
      maxInFlight: 1,
      state: '',
      onStateChange(state: string) {
        this.state = state
      },
    }
    const request = await received(subscriber)
    Object.assign(subscriber, { onFailure: () => calls.push('failure') })
    request?.onStateChange?.('paused')
    request?.onFailure?.(new Error('lost'))
    expect([subscriber.state, calls]).toEqual(['paused', ['failure']])
  })

  it('keeps the callbacks of a class, bound to their instance', async () => {
    class Subscriber {
      readonly source = 'orders'
      readonly maxInFlight = 1
      revocations = 0
      onRevoked(): void {
        this.revocations += 1
      }
    }
    const subscriber = new Subscriber()
    const request = await received(subscriber)
    request?.onRevoked?.()
    expect(subscriber.revocations).toBe(1)
  })
})
