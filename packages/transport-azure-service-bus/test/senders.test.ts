import type { ServiceBusClient } from '@azure/service-bus'
import { expect, test } from '@jest/globals'
import { azureServiceBusTransport } from '@litebus/transport-azure-service-bus'

/** A client that tracks its open senders, and completes a send to `slow` on demand. */
function clientWithSenders(slowAnswer: Promise<unknown>) {
  const open = new Set<string>()
  const opened: string[] = []
  const client = {
    createSender(path: string) {
      open.add(path)
      opened.push(path)
      return {
        createMessageBatch: () => Promise.resolve({ tryAddMessage: () => true }),
        sendMessages: () => (path === 'slow' ? slowAnswer : Promise.resolve()),
        close: () => Promise.resolve(open.delete(path)),
      }
    },
    close: () => Promise.resolve(),
  }
  return { open, opened, createClient: () => client as unknown as ServiceBusClient }
}

test('keeps the senders of the last thousand destinations, and those in use', async () => {
  const slowAnswer = Promise.withResolvers<undefined>()
  const { open, opened, createClient } = clientWithSenders(slowAnswer.promise)
  await using transport = azureServiceBusTransport({ createClient })
  const publishTo = (destination: string) =>
    transport.publisher.publish([{ destination, messageId: 'a', body: Buffer.from('a'), headers: {} }])
  const slow = publishTo('slow')
  for (let index = 0; index < 1100; index += 1) {
    await publishTo(`reply-${String(index)}`)
    await publishTo('frequent')
  }
  expect(open.size).toBe(1000)
  expect([open.has('slow'), open.has('reply-0')]).toEqual([true, false])
  expect(opened.filter((path) => path === 'frequent')).toHaveLength(1)
  slowAnswer.resolve(undefined)
  expect([await slow, await publishTo('reply-0')].flat()).toEqual([
    { status: 'confirmed' },
    { status: 'confirmed' },
  ])
})
