import { expect, test } from '@jest/globals'
import { createInbox } from '@litebus/inbox'
import { createIngress } from '@litebus/ingress'
import { memoryStorage } from '@litebus/storage-memory'
import { arrange, outbound } from '../../../../packages/transport-azure-service-bus/test/support/arrange.ts'
import { eventually } from '../../../support/services/index.ts'
import { contractHeaders, orderBody, orderPlaced } from '../../../support/transports/message-path.ts'

test('a session keeps its order where a lost link counts no delivery, and another receiver counts one', async () => {
  await using arranged = await arrange(
    { requiresSession: true },
    { entities: [{ name: 'q', sessions: true }] },
  )
  const { client, server, transport } = arranged
  await transport.publisher.publish(
    ['a', 'b'].map((id) =>
      outbound(id, { orderingKey: 'key', body: orderBody(id), headers: contractHeaders }),
    ),
  )
  const firstAnswer = Promise.withResolvers<boolean>()
  const asked: unknown[] = []
  await using ingress = createIngress({
    transport,
    source: 'q',
    inbox: createInbox({ store: memoryStorage().inbox, contracts: [orderPlaced] }),
    contracts: [orderPlaced],
    authorizeDelivery: ({ messageId }) => (asked.push(messageId) === 1 ? firstAnswer.promise : true),
  })
  const until = (counts: Readonly<Record<string, number>>): Promise<void> =>
    eventually(
      () => {
        expect(ingress.counts()).toMatchObject(counts)
      },
      { expectation: JSON.stringify(counts) },
    )
  await ingress.start()
  await until({ inFlight: 2 })
  ingress.pause()
  server.cutConnections()
  await until({ pending_redelivery: 1 })
  firstAnswer.reject(new Error('not now'))
  await until({ pending_redelivery: 2 })

  // Like an instance that stops while it handles the first message.
  const other = await client.acceptSession('q', 'key')
  for (const later of (await other.receiveMessages(2)).slice(1)) await other.abandonMessage(later)
  await other.close()

  ingress.resume()
  await until({ acked: 2 })
  expect(asked).toEqual(['a', 'a', 'b'])
})
