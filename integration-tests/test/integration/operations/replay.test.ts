import { expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, silentLogger, type Transport } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { memoryStorage } from '@litebus/storage-memory'
import { arrange } from '../../../../packages/transport-azure-service-bus/test/support/arrange.ts'
import { createSqsQueue, withSqs } from '../../../support/services/sqs/sqs-client.ts'
import { eventually } from '../../../support/services/index.ts'
import { startFauxqs } from '../../../support/services/sqs/start-fauxqs.ts'
import { receiveMessages } from '../../../support/transports/service-topology.ts'
import { connectTo } from '../../../support/transports/service-transport.ts'

/** Sends one message, replays it twice, and says for each received message whether it has the same id. */
async function sendAndReplay(transport: Transport, name: string): Promise<boolean[]> {
  const contract = defineContract<number>({ name, version: 1 })
  const storage = memoryStorage()
  await using bus = createBus({ storage, transport, sends: [contract] })
  await bus.start()
  const { id } = await bus.send(contract, 1)
  await eventually(() => expect(storage.outbox.get(id)).resolves.toMatchObject({ state: 'succeeded' }), {
    expectation: 'the first publish',
  })
  for (const reason of ['lost', 'lost again'])
    await createOperations({ storage }).replay({
      toAll: true,
      contracts: [name],
      actor: 'ada',
      reason,
    })
  return (await receiveMessages(transport, name, 3)).map(({ messageId }) => messageId === id)
}

test('the duplicate detection of Service Bus drops no replayed message', async () => {
  await using arranged = await arrange({ duplicateWindowMs: 600_000 })
  expect(await sendAndReplay(arranged.transport, 'q')).toEqual([true, true, true])
})

test('an SQS FIFO queue drops no replayed message', async () => {
  await using server = await startFauxqs()
  await withSqs(server.url, (client) => createSqsQueue(client, { name: 'q.fifo' }))
  await using transport = await connectTo({ system: 'aws_sqs', url: server.url }, silentLogger)
  expect(await sendAndReplay(transport, 'q.fifo')).toEqual([true, true, true])
})
