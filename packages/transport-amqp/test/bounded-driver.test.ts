import { expect, it } from '@jest/globals'
import { systemClock } from '@litebus/core'
import { boundDriver } from '../src/bounded-driver.ts'
import type { AmqpDriverChannel, AmqpDriverConfirmChannel, AmqpDriverConnection } from '../src/driver.ts'

const never = (): Promise<never> => new Promise(() => undefined)

/** A client that opens channels but never responds to other calls. */
function silentDriver(): AmqpDriverConnection {
  const channel: AmqpDriverChannel = {
    on: () => undefined,
    assertQueue: never,
    checkQueue: never,
    assertExchange: never,
    checkExchange: never,
    bindQueue: never,
    bindExchange: never,
    prefetch: never,
    consume: never,
    cancel: never,
    ack: () => undefined,
    nack: () => undefined,
    close: never,
  }
  const confirm: AmqpDriverConfirmChannel = { ...channel, publish: () => true }
  return {
    on: () => undefined,
    createChannel: () => Promise.resolve(channel),
    createConfirmChannel: () => Promise.resolve(confirm),
    close: never,
  }
}

const questions: readonly [string, (channel: AmqpDriverChannel) => Promise<unknown>][] = [
  ['assertQueue', (channel) => channel.assertQueue('q', {})],
  ['checkQueue', (channel) => channel.checkQueue('q')],
  ['assertExchange', (channel) => channel.assertExchange('x', 'topic', {})],
  ['checkExchange', (channel) => channel.checkExchange('x')],
  ['bindQueue', (channel) => channel.bindQueue('q', 'x', '', {})],
  ['bindExchange', (channel) => channel.bindExchange('x', 'y', '', {})],
  ['prefetch', (channel) => channel.prefetch(1)],
  ['consume', (channel) => channel.consume('q', () => undefined, {})],
  ['cancel', (channel) => channel.cancel('tag')],
  ['close', (channel) => channel.close()],
]

it.each(questions)('%s rejects on connection loss and on timeout', async (_name, ask) => {
  const lost = new AbortController()
  const patient = { signal: lost.signal, clock: systemClock, limitMs: 600_000 }
  const asked = ask(await boundDriver(silentDriver(), patient, 600_000).createChannel())
  lost.abort(new Error('the connection is lost'))
  await expect(asked).rejects.toThrow('the connection is lost')

  const hasty = { ...patient, signal: new AbortController().signal, limitMs: 1 }
  await expect(ask(await boundDriver(silentDriver(), hasty, 1).createConfirmChannel())).rejects.toThrow(
    /no answer within 1 ms/u,
  )
})

it('closes a channel that opens after the timeout', async () => {
  const { promise, resolve } = Promise.withResolvers<AmqpDriverChannel>()
  const closed = Promise.withResolvers<string>()
  const driver = { ...silentDriver(), createChannel: () => promise }
  const hasty = { signal: new AbortController().signal, clock: systemClock, limitMs: 1 }
  await expect(boundDriver(driver, hasty, 1).createChannel()).rejects.toThrow(/no answer/u)
  resolve({
    ...(await silentDriver().createChannel()),
    close() {
      closed.resolve('closed')
      return Promise.resolve()
    },
  })
  expect(await closed.promise).toBe('closed')
})
