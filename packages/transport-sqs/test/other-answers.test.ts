import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it } from '@jest/globals'
import { sqsSettings } from '../../../integration-tests/support/services/sqs/sqs-client.ts'
import { holdMessage } from '../src/held-message.ts'
import { sqsTransport } from '../src/index.ts'

/** Answers with status 400 and this body, but for requests about attributes. */
async function refusing(body: string): Promise<AsyncDisposable & { readonly url: string }> {
  const server = createServer((request, response) => {
    request.resume()
    if (request.headers['x-amz-target'] === 'AmazonSQS.GetQueueAttributes') response.end('{}')
    else response.writeHead(400).end(body)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  return {
    url: `http://127.0.0.1:${String(port)}`,
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  }
}

it.each(['<html>Bad Request</html>', ''])(
  'does not blame a message for the gateway response %j',
  async (body) => {
    await using gateway = await refusing(body)
    await using transport = sqsTransport({ clientOptions: sqsSettings(gateway.url) })
    const message = {
      destination: `${gateway.url}/1/orders`,
      messageId: 'a',
      body: Buffer.from('a'),
      headers: {},
    }
    expect(await transport.publisher.publish([message])).toMatchObject([
      { failure: { category: 'DEPENDENCY' } },
    ])
  },
)

it('passes its probe on either access-denied error code', async () => {
  await using service = await refusing('{"__type":"com.amazon.coral.service#AccessDeniedException"}')
  await using transport = sqsTransport({ clientOptions: sqsSettings(service.url) })
  await expect(transport.probe()).resolves.toBeUndefined()
})

it('identifies a message by the hash of an id that is too long for an inbox', () => {
  const MessageAttributes = { 'litebus-message-id': { DataType: 'String', StringValue: 'x'.repeat(401) } }
  const { facts } = holdMessage({ MessageAttributes }, { source: 'orders', nowMs: 0, hiddenMs: 1000 })
  expect(facts.identity).toMatch(/^sha256:/u)
})
