import { AsyncLocalStorage } from 'node:async_hooks'
import { expect, it } from '@jest/globals'
import { noTelemetry, type Telemetry } from '@litebus/core'
import type { Delivery, TransportConsumer } from '@litebus/core/adapter'
import { recordedConsumer } from '../src/recorded-consumer.ts'

const silence = new AsyncLocalStorage<'silent'>()
const withSpans: Telemetry = { ...noTelemetry, unrecorded: (work) => silence.run('silent', work) }

/** Receives one delivery from an instrumented client, and returns what the instrumentation would record. */
async function heardOf(telemetry: Telemetry): Promise<Readonly<Record<string, unknown>>> {
  const heard: Record<string, unknown> = {}
  const hear = (what: string): void => {
    heard[what] = silence.getStore() ?? 'heard'
  }
  const settle = (what: string) => () => {
    hear(what)
    return Promise.resolve('settled' as const)
  }
  const client: TransportConsumer = {
    subscribe(request, onDelivery) {
      hear('subscribe')
      heard['recorded'] = request.recorded
      onDelivery({
        message: { destination: 'orders', body: new Uint8Array(), headers: {} },
        redelivered: false,
        accept: settle('accept'),
        returnToQueue: settle('return'),
        discard: settle('discard'),
      })
      request.onRevoked?.()
      return Promise.reject(new Error('no subscription is needed'))
    },
  }
  const handle = (delivery: Delivery): void => {
    hear('handler')
    void delivery.accept()
    void delivery.returnToQueue()
    void delivery.discard({ reason: 'A' })
  }
  const onRevoked = (): void => {
    hear('abort of a handler')
  }
  const subscribing = recordedConsumer(client, telemetry).subscribe(
    { source: 'orders', maxInFlight: 1, onRevoked },
    handle,
  )
  await expect(subscribing).rejects.toThrow('no subscription is needed')
  return heard
}

it('suppresses instrumentation of broker calls, but not of handlers', async () => {
  expect(await heardOf(withSpans)).toEqual({
    recorded: true,
    subscribe: 'silent',
    handler: 'heard',
    'abort of a handler': 'heard',
    accept: 'silent',
    return: 'silent',
    discard: 'silent',
  })
})

it('suppresses no instrumentation if telemetry records no spans', async () => {
  const heard = await heardOf(noTelemetry)
  expect(heard['recorded']).toBeUndefined()
  expect(Object.values(heard)).not.toContain('silent')
})
