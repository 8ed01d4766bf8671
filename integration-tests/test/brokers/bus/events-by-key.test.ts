import { expect, test } from '@jest/globals'
import { byKey, createBus, defineWorkflow } from '@litebus/bus'
import { defineContract, silentLogger as logger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { until } from '../../../support/services/eventually.ts'
import { describeServiceBrokers } from '../../../support/transports/service-brokers.ts'

await describeServiceBrokers(
  'events by key',
  [],
  (open) => {
    test('from another service cancel and wake the workflows that earlier events have started', async () => {
      await using broker = await open()
      const stream = `${broker.prefix}bookings`
      const event = (name: string) => defineContract<number>({ name, version: 1, stream })
      const [booked, cancelled, confirmed] = [event('booked'), event('cancelled'), event('confirmed')]
      const parts = async () => ({
        storage: memoryStorage(),
        transport: await broker.connect(logger),
        logger,
      })
      const ends: string[] = []
      const workflow = defineWorkflow({
        contract: booked,
        onCancel: 'stop',
        onWait: 'holdKey',
        keys: (id) => id,
        cancelOn: [byKey(cancelled, (id) => id)],
        signalOn: [byKey(confirmed, (id) => id)],
        async handle(id, { step, receive }) {
          const { state } = await receive('answer', confirmed, { timeoutMs: 3_600_000 })
          await step('end', () => void ends.push(`${String(id)} ${state}`))
        },
      })
      await using mail = createBus({
        ...(await parts()),
        service: `${broker.prefix}mail`,
        handlers: [workflow],
      })
      await using bookings = createBus({
        ...(await parts()),
        service: stream,
        publishes: [booked, cancelled, confirmed],
      })
      await mail.start()
      await bookings.start()
      for (const id of [1, 2, 3, 4])
        for (const contract of [booked, id % 2 === 0 ? cancelled : confirmed])
          await bookings.publish(contract, id, { orderingKey: id })

      const count = async (state: 'cancelled' | 'succeeded') => {
        const pages = [1, 2, 3, 4].map((key) => mail.listJobs(booked, { tenantId: '', key, states: [state] }))
        return (await Promise.all(pages)).map(({ items }) => items.length).join()
      }
      await until(
        async () => (await count('cancelled')) === '0,1,0,1' && (await count('succeeded')) === '1,0,1,0',
      )
      expect(ends.sort()).toEqual(['1 received', '3 received'])
    }, 90_000)
  },
  ['memory', 'RabbitMQ'],
)
