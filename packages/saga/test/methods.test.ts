import { expect, it } from '@jest/globals'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, defineJob } from '@litebus/core'
import { defineSaga, readSaga } from '../src/index.ts'

const opened = defineContract<string>({ name: 'opened', version: 1 })
const noted = defineContract<string>({ name: 'noted', version: 1 })
const double = defineJob<number, number>({ name: 'double', version: 1 })
const sum = defineSaga({
  state: defineContract<number>({ name: 'sum', version: 1 }),
  steps: ({ start, onJob }) => [
    start(opened, {
      key: (id) => id,
      async handle(_, saga) {
        await saga.publishBatch(noted, [
          { message: 'plain' },
          { message: 'delayed', options: { afterMs: 1 } },
          { message: 'own key', options: { orderingKey: 'entry' } },
        ])
        await saga.publishBatch(noted, [{ message: 'common key' }], { orderingKey: 'batch' })
        void saga.sendBatch(double, [{ message: 1 }, { message: 2 }])
        return 0
      },
    }),
    onJob(double, {
      handle(end, total, saga) {
        if (saga.pendingJobs === 0) saga.complete()
        return total + (end.state === 'succeeded' ? end.result : 0)
      },
    }),
  ],
})
const options = {
  sagas: [sum],
  publishes: [noted],
  handlers: [defineHandler({ contract: double, handle: (n) => n * 2 })],
}

it('the batches of a step get its key, and their jobs report back even if the call is not awaited', async () => {
  await using bus = await createTestBus(options)
  await bus.deliver(opened, '7')
  const keys = (await bus.sent(noted)).map(({ payload, orderingKey }) => [payload, orderingKey])
  expect(Object.fromEntries(keys)).toStrictEqual({
    plain: '7',
    delayed: undefined,
    'own key': 'entry',
    'common key': 'batch',
  })
  expect(await bus.readSaga(sum, '7')).toMatchObject({ status: 'completed', state: 6 })
})

it('an encrypted instance is read through the method, a decorator, and a bus without the method', async () => {
  const keys = { k1: Buffer.alloc(32, 1).toString('base64'), id: Buffer.alloc(32, 2).toString('base64') }
  await using bus = await createTestBus({
    ...options,
    encryption: { keys, currentKey: 'k1', identityKey: 'id' },
  })
  const tenant = { tenantId: 'acme' }
  await bus.deliver(opened, '7', tenant)
  expect(await bus.readSaga(sum, '7')).toBeUndefined()
  expect(await bus.readSaga(sum, '7', tenant)).toMatchObject({ state: 6 })
  const decorated = Object.fromEntries(Object.entries(bus)) as unknown as typeof bus
  for (const reader of [decorated, { ...bus, readSaga: undefined }])
    expect(await readSaga(reader, sum, '7', tenant)).toMatchObject({ state: 6 })
})
