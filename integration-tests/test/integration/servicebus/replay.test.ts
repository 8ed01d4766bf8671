import { expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { memoryStorage } from '@litebus/storage-memory'
import {
  arrange,
  untilDelivered,
} from '../../../../packages/transport-azure-service-bus/test/support/arrange.ts'
import { eventually } from '../../../support/services/index.ts'

test('duplicate detection drops no replayed message', async () => {
  await using arranged = await arrange({ duplicateWindowMs: 600_000 })
  const contract = defineContract<number>({ name: 'q', version: 1 })
  const storage = memoryStorage()
  await using bus = createBus({ storage, transport: arranged.transport, sends: [contract] })
  await bus.start()
  const { id } = await bus.send(contract, 1)
  await eventually(() => expect(storage.outbox.get(id)).resolves.toMatchObject({ state: 'succeeded' }), {
    expectation: 'the first publish',
  })
  for (const reason of ['lost', 'lost again'])
    await createOperations({ storage }).replay({ contracts: ['q'], actor: 'ada', reason })
  const { deliveries } = await arranged.receive('q')
  await untilDelivered(deliveries, 3)
  expect(deliveries.map(({ message }) => message.messageId)).toEqual([id, id, id])
  for (const delivery of deliveries) await delivery.accept()
})
