import { expect, it } from '@jest/globals'
import { noTelemetry, type Telemetry } from '@litebus/core'
import { sdkTelemetry } from '../../../integration-tests/support/telemetry/sdk-recorder.ts'
import { arrangeSubscription } from './support/arrange-subscription.ts'

it('reports the lag of assigned partitions only', async () => {
  const gauges = new Map<string, () => number | undefined>()
  const telemetry: Telemetry = {
    ...noTelemetry,
    observe({ name }, read, attributes = {}) {
      const key = `${name} ${String(attributes['messaging.destination.partition.id'])}`
      gauges.set(key, read)
      return () => gauges.delete(key)
    },
  }
  const { kafka, clock, nth, subscription } = await arrangeSubscription({ telemetry })
  const shown = () => Object.fromEntries([...gauges].map(([key, read]) => [key, read()]))
  kafka.bounds.set(0, { first: 0n, end: 3n })
  await kafka.fetch(0, [0, 1, 2])
  expect(shown()).toEqual({ 'litebus.consumer.lag 0': 3, 'litebus.consumer.lag 1': 0 })
  await nth(0).accept()
  await clock.advance(1)
  expect(shown()).toEqual({ 'litebus.consumer.lag 0': 2, 'litebus.consumer.lag 1': 0 })
  await kafka.members[0]?.onRebalancing()
  kafka.assign(0)
  await clock.advance(1)
  expect(Object.keys(shown())).toEqual(['litebus.consumer.lag 0'])
  await subscription.stop({ budgetMs: 0 })
  expect(shown()).toEqual({})
})

it('reports the lag through the OpenTelemetry SDK', async () => {
  await using sdk = sdkTelemetry()
  const { kafka, clock, nth, subscription } = await arrangeSubscription({ telemetry: sdk.telemetry })
  const shown = () =>
    Promise.all(
      ['0', '1'].map((partition) =>
        sdk.valueOf('litebus.consumer.lag', {
          'messaging.destination.name': 'topic',
          'messaging.consumer.group.name': 'group',
          'messaging.destination.partition.id': partition,
        }),
      ),
    )
  kafka.bounds.set(0, { first: 0n, end: 3n })
  await kafka.fetch(0, [0, 1, 2])
  expect(await shown()).toEqual([3, 0])
  await nth(0).accept()
  await clock.advance(1)
  expect(await shown()).toEqual([2, 0])
  await Promise.all([nth(1).accept(), nth(2).accept()])
  await clock.advance(1)
  expect(await shown()).toEqual([0, 0])
  await subscription.stop({ budgetMs: 0 })
})
