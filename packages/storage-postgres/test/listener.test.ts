import { EventEmitter } from 'node:events'
import { describe, expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { silentLogger, type Clock } from '@litebus/core'
import { Listener, type ListenerClient } from '../src/signal/listener.ts'

const never = (): Promise<never> => Promise.withResolvers<never>().promise

/** A clock whose timers never fire. */
function stoppedClock() {
  const timers = new Set<() => void>()
  const clock: Clock = {
    now: () => 0,
    monotonic: () => 0,
    schedule(_delayMs, ring) {
      timers.add(ring)
      return { cancel: () => timers.delete(ring) }
    },
  }
  return { clock, timers }
}

/** A started listener whose clients come from `open`. */
async function arrange(open: () => ListenerClient, notify: (payload: string) => Promise<unknown> = never) {
  const { clock, timers } = stoppedClock()
  const warnings: unknown[] = []
  const onWork = (): void => undefined
  const listener = new Listener({
    open,
    channel: 'work',
    clock,
    logger: { ...silentLogger, warn: (_, fields) => warnings.push(fields) },
    notify,
    onWork,
    apart: (work) => work(),
  })
  listener.start()
  await new Promise(setImmediate)
  return { listener, timers, warnings }
}

describe('the listener of the work signal', () => {
  it.each<{ readonly name: string; readonly client: Pick<ListenerClient, 'connect' | 'end'> }>([
    {
      name: 'connects, which pg then never answers',
      client: { connect: never, end: () => Promise.resolve() },
    },
    {
      name: 'waits for its first answer',
      client: { connect: () => Promise.resolve(), end: () => Promise.resolve() },
    },
    { name: 'connects with a client that never ends', client: { connect: never, end: never } },
    {
      name: 'connects, and its end fails',
      client: { connect: never, end: () => Promise.reject(new Error('refused')) },
    },
  ])('leaves nothing behind when it is closed while it $name', async ({ client }) => {
    let ended = 0
    const { listener, timers } = await arrange(() => ({
      ...client,
      query: never,
      on: () => undefined,
      end() {
        ended += 1
        return client.end()
      },
    }))
    const rejected: unknown[] = []
    const hear = (reason: unknown): void => {
      rejected.push(reason)
    }
    process.on('unhandledRejection', hear)
    try {
      expect(timers.size).toBe(1)
      await listener.close()
      await new Promise(setImmediate)
      expect([timers.size, ended, listener.isListening, rejected]).toEqual([0, 1, false, []])
    } finally {
      process.off('unhandledRejection', hear)
    }
  })

  it('is degraded, and tries again, while no client can be made', async () => {
    let opened = 0
    const { listener, timers } = await arrange(() => {
      opened += 1
      throw new TypeError('Invalid URL')
    })
    expect([opened, listener.isDegraded, timers.size]).toEqual([1, true, 1])
    for (const ring of [...timers]) ring()
    await new Promise(setImmediate)
    expect(opened).toBe(2)
    await listener.close()
  })

  it('logs the code of the error that keeps it from connecting', async () => {
    const connect = () => Promise.reject(Object.assign(new Error('wrong password'), { code: '28P01' }))
    const { listener, warnings } = await arrange(() => ({
      connect,
      query: never,
      end: never,
      on: () => undefined,
    }))
    expect(warnings).toEqual([{ error: '28P01', reason: expect.stringContaining('login') }])
    await listener.close()
  })

  describe('whose notifications', () => {
    /** A connection that takes LISTEN, and the notifications that others send to it. */
    async function listening(notify: (payload: string, hear: (payload: string) => void) => Promise<unknown>) {
      let hear: (payload: string) => void = () => undefined
      const client: ListenerClient = {
        connect: () => Promise.resolve(),
        query: () => Promise.resolve(),
        end: () => Promise.resolve(),
        on(event: string, listener: (message: { payload?: string }) => void) {
          if (event === 'notification') {
            hear = (payload) => {
              listener({ payload })
            }
          }
        },
      }
      const arranged = await arrange(
        () => client,
        (payload) => notify(payload, hear),
      )
      const ring = async (): Promise<void> => {
        for (const timer of [...arranged.timers]) {
          arranged.timers.delete(timer)
          timer()
        }
        await new Promise(setImmediate)
      }
      return { ...arranged, ring }
    }

    it('arrive is not degraded, and is when they no longer do', async () => {
      let arrives = true
      const { listener, ring } = await listening(async (payload, hear) => {
        if (arrives) hear(payload)
        return Promise.resolve()
      })
      expect([listener.isListening, listener.isDegraded]).toEqual([true, false])
      await ring()
      expect([listener.isListening, listener.isDegraded]).toEqual([true, false])
      arrives = false
      await ring()
      await ring()
      expect([listener.isListening, listener.isDegraded]).toEqual([false, true])
      await listener.close()
    })

    it('never arrive is degraded, as behind a pooler in transaction mode', async () => {
      const { listener, ring } = await listening(() => Promise.resolve())
      expect(listener.isListening).toBe(false)
      await ring()
      expect([listener.isListening, listener.isDegraded]).toEqual([false, true])
      await ring()
      expect([listener.isListening, listener.isDegraded]).toEqual([false, true])
      await listener.close()
    })

    it('cannot be sent is not degraded for that', async () => {
      const { listener } = await listening(() => Promise.reject(new Error('no connection')))
      expect([listener.isListening, listener.isDegraded]).toEqual([true, false])
      await listener.close()
    })
  })
})

it('takes a pooled connection for direct only after an echo between statements, and doubts the next one again', async () => {
  let events = new EventEmitter()
  let isBusy = true
  let sessions = 0
  const clock = manualClock()
  const answer = () => Promise.resolve(true)
  const listener = new Listener({
    open: () =>
      Object.assign((events = new EventEmitter()), {
        connect: answer,
        query: answer,
        end: answer,
        isPooled: answer,
        isBusy: () => isBusy,
      }),
    channel: 'work',
    clock,
    logger: silentLogger,
    notify: (payload) => Promise.resolve(events.emit('notification', { payload })),
    onDirect: () => Promise.resolve(void (sessions += 1)),
    onWork: () => undefined,
    apart: (work) => work(),
  })
  listener.start()
  await clock.advance(20_000)
  expect(sessions).toBe(0)
  isBusy = false
  await clock.advance(20_000)
  expect(sessions).toBe(1)
  isBusy = true
  events.emit('end')
  await clock.advance(20_000)
  expect([sessions, listener.isListening]).toEqual([1, true])
  await listener.close()
})
