import { expect, it } from '@jest/globals'
import { silentLogger, type LogFields } from '@litebus/core'
import { sqsTransport, type SqsTransportOptions } from '@litebus/transport-sqs'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { sqsSettings } from '../../../../integration-tests/support/services/sqs/sqs-client.ts'
import { arrangeQueue } from '../support/arrange-queue.ts'
import { until } from '../../../../integration-tests/support/services/eventually.ts'

const secret = 'do-not-show'

/** What the SDK throws where it finds nothing. */
function missing(name: string, message: string): () => Promise<never> {
  return () => Promise.reject(Object.assign(new Error(message), { name }))
}

await describeWithServices('a transport to SQS that cannot work', ['sqs'], ({ sqs }) => {
  it.each<[string, SqsTransportOptions['clientOptions'], string | undefined, string]>([
    ['a region', { region: missing('Error', 'Region is missing') }, undefined, 'set a region'],
    [
      'credentials',
      { credentials: missing('CredentialsProviderError', `none for ${secret}`) },
      undefined,
      'set credentials',
    ],
    ['valid credentials', {}, 'InvalidClientTokenId', 'credentials are not valid'],
    ['a permission', {}, 'AccessDenied', 'a permission is missing'],
  ])(
    'logs once that it needs %s, without quoting the SDK or the service',
    async (_, given, code, expected) => {
      await using queue = await arrangeQueue(sqs)
      if (code !== undefined) queue.proxy.always('GetQueueUrl', { kind: 'refuse', status: 400, code })
      const lines: LogFields[] = []
      const nothing = (): void => undefined
      const warn = (_text: string, fields: LogFields = {}): void => {
        lines.push(fields)
      }
      await using transport = sqsTransport({
        clientOptions: { ...sqsSettings(queue.proxy.url), ...given },
        logger: { debug: nothing, info: nothing, warn, error: warn },
      })
      const subscribing = transport.consumer.subscribe({ source: queue.name, maxInFlight: 1 }, nothing)
      await expect(subscribing).rejects.toThrow(expected)
      for (const id of ['a', 'b', 'c']) {
        const [outcome] = await transport.publisher.publish([queue.message(id)])
        expect(['rejected', 'unavailable']).toContain(outcome?.status)
      }
      expect(lines).toEqual([{ queue: queue.name, reason: expect.stringContaining(expected) }])
      expect(JSON.stringify(lines)).not.toContain(secret)
    },
  )

  it.each([
    ['accept', 'DeleteMessageBatch'],
    ['returnToQueue', 'ChangeMessageVisibilityBatch'],
  ] as const)('logs once that it lacks the permission for %s', async (settle, action) => {
    const lines: unknown[] = []
    const logger = { ...silentLogger, warn: (_: string, fields?: LogFields) => void lines.push(fields) }
    await using queue = await arrangeQueue(sqs, { options: { logger } })
    queue.proxy.always(action, { kind: 'refuse', status: 403, code: 'AccessDenied' })
    await queue.transport.publisher.publish([queue.message('a'), queue.message('b')])
    const answers: string[] = []
    await queue.transport.consumer.subscribe({ source: queue.name, maxInFlight: 1 }, (delivery) => {
      void delivery[settle]().then((answer) => answers.push(answer))
    })
    await until(() => answers.length === 2, { expectation: 'both answers' })
    expect(answers).toEqual(['unknown', 'unknown'])
    expect(lines).toEqual([
      { source: queue.name, action, reason: expect.stringContaining('a permission is missing'), count: 1 },
    ])
    await queue.transport.close()
    expect(lines[1]).toMatchObject({ action, count: expect.any(Number) })
  })

  it.each([
    ['QueueDoesNotExist', 'grant sqs:GetQueueUrl'],
    ['SignatureDoesNotMatch', 'serves one region'],
  ])('names the less obvious cause of %s', async (code, hint) => {
    await using queue = await arrangeQueue(sqs)
    queue.proxy.meet('GetQueueUrl', { kind: 'refuse', status: 400, code })
    await expect(queue.transport.probe(queue.name)).rejects.toThrow(hint)
  })

  it('retries a lookup after a server error', async () => {
    await using queue = await arrangeQueue(sqs)
    queue.proxy.meet('GetQueueUrl', { kind: 'refuse', status: 503, code: 'ServiceUnavailable' })
    const { state } = await queue.transport.consumer.subscribe(
      { source: queue.name, maxInFlight: 1 },
      () => undefined,
    )
    expect(state).toBe('consuming')
  })

  it('publishes to a known queue while its lookup and its KMS key are throttled', async () => {
    await using queue = await arrangeQueue(sqs, { options: { metadataMaxAgeMs: 0 } })
    await queue.transport.probe(queue.name)
    queue.proxy.always('GetQueueAttributes', { kind: 'refuse', status: 400, code: 'RequestThrottled' })
    const Failed = [{ Id: '0', Code: 'KMS.ThrottlingException', SenderFault: true }]
    queue.proxy.meet('SendMessageBatch', { kind: 'change', answer: () => ({ Failed }) })
    expect(await queue.transport.publisher.publish([queue.message('a')])).toEqual([{ status: 'confirmed' }])
  })

  it('keeps cached queue attributes while SQS fails', async () => {
    await using queue = await arrangeQueue(sqs, { attributes: { MaximumMessageSize: '2048' } })
    await queue.transport.probe(queue.name)
    queue.proxy.always('GetQueueUrl', { kind: 'refuse', status: 500, code: 'InternalError' })
    await expect(queue.transport.probe(queue.name)).rejects.toMatchObject({ code: 'TRANSPORT_UNAVAILABLE' })
    expect(queue.transport.capabilitiesOf(queue.name).maxMessageBytes).toBe(2048)
  })
})
