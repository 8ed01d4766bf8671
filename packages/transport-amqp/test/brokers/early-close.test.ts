import { afterAll, beforeAll, expect, it } from '@jest/globals'
import { amqpTransport } from '@litebus/transport-amqp'
import { connect } from 'amqplib'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { eventually, type TestVhost } from '../../../../integration-tests/support/services/index.ts'
import { startClosingProxy } from '../support/closing-proxy.ts'

const quick = { reconnect: { initialDelayMs: 10, maxDelayMs: 100 } } as const
const message = { messageId: '1', body: Buffer.from('{}'), headers: {} }

await describeWithServices('a connection that closes as soon as it opens', ['rabbitmq'], ({ rabbitmq }) => {
  let vhost: TestVhost

  beforeAll(async () => {
    vhost = await rabbitmq.createVhost()
  })
  afterAll(async () => {
    await vhost[Symbol.asyncDispose]()
  })

  it.each([
    [320, 'CONNECTION_FORCED'],
    [541, 'INTERNAL_ERROR'],
  ])('is reopened after a close with code %d, without crashing the process', async (code, text) => {
    await using proxy = await startClosingProxy(vhost.url, code, text)
    const warnings: unknown[] = []
    const destination = `${vhost.prefix}early-${String(code)}`
    const ignore = (): void => undefined
    await using transport = amqpTransport({
      url: proxy.url,
      ...quick,
      topology: { queues: [{ name: destination, kind: 'classic' }] },
      logger: { debug: ignore, info: ignore, error: ignore, warn: (_text, fields) => warnings.push(fields) },
    })
    await eventually(
      async () => {
        expect(await transport.publisher.publish([{ destination, ...message }])).toEqual([
          { status: 'confirmed' },
        ])
      },
      { expectation: 'a publish over the next connection' },
    )
    expect(warnings).toEqual([expect.objectContaining({ attempt: 1, reason: text })])
  })

  it('is not used if the custom connect function returns it closed', async () => {
    const destination = `${vhost.prefix}returned-closed`
    let opened = 0
    await using transport = amqpTransport({
      ...quick,
      async connect() {
        const connection = await connect(vhost.url)
        opened += 1
        if (opened === 1) await connection.close()
        return connection
      },
    })
    await eventually(() => transport.probe(), { expectation: 'a connection that is open' })
    const admin = await connect(vhost.url)
    await (await admin.createChannel()).assertQueue(destination)
    expect(await transport.publisher.publish([{ destination, ...message }])).toEqual([
      { status: 'confirmed' },
    ])
    expect(opened).toBe(2)
    await admin.close()
  })
})
