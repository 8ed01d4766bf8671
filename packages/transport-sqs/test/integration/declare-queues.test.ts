import { expect, it } from '@jest/globals'
import { declareSqsQueues, type SqsQueue } from '@litebus/transport-sqs'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { sqsSettings } from '../../../../integration-tests/support/services/sqs/sqs-client.ts'
import { arrangeQueue } from '../support/arrange-queue.ts'

await describeWithServices('declaring queues', ['sqs'], ({ sqs }) => {
  it.each(['', '.fifo'])(
    'creates a queue%s after its dead-letter queue, and finds it as declared',
    async (end) => {
      await using place = await arrangeQueue(sqs)
      const name = `${place.name}-orders${end}`
      const queues: readonly SqsQueue[] = [
        {
          name,
          deadLetter: { queue: `${place.name}-dead${end}`, maxReceiveCount: 5 },
          attributes: { VisibilityTimeout: '60' },
        },
      ]
      const { client, transport } = place
      await expect(declareSqsQueues({ client, queues, mode: 'verify' })).rejects.toThrow(
        `${place.name}-dead${end}`,
      )
      await declareSqsQueues({ client, queues })
      await declareSqsQueues({ client, queues })
      await declareSqsQueues({ client, queues, mode: 'verify' })
      await transport.probe(name)
      expect(transport.capabilitiesOf(name)).toMatchObject({ deliveryLimit: 4, orderedStream: end !== '' })
    },
  )

  it.each([
    [{}, 14 * 86_400_000],
    [{ MessageRetentionPeriod: '3600' }, 3_600_000],
  ])(
    'creates a dead-letter queue with the attributes %j with a retention of %d ms',
    async (attributes, retentionMs) => {
      await using place = await arrangeQueue(sqs)
      const { client, transport, name } = place
      const source = { name: `${name}-orders`, deadLetter: { queue: `${name}-dead` } }
      await declareSqsQueues({ client, queues: [source, { name: `${name}-dead`, attributes }] })
      // The default is not compared with an existing queue.
      await declareSqsQueues({ client, queues: [source] })
      await transport.probe(`${name}-dead`)
      expect(transport.capabilitiesOf(`${name}-dead`)).toMatchObject({ retentionMs })
    },
  )

  it('waits until a new queue can be found', async () => {
    await using place = await arrangeQueue(sqs)
    const { proxy, transport, name } = place
    proxy.always('CreateQueue', {
      kind: 'change',
      answer(answer) {
        for (let time = 0; time < 2; time += 1)
          proxy.meet('GetQueueUrl', { kind: 'refuse', status: 400, code: 'QueueDoesNotExist' })
        return answer
      },
    })
    const queues = [{ name: `${name}-orders`, deadLetter: { queue: `${name}-dead` } }]
    await declareSqsQueues({ clientOptions: sqsSettings(proxy.url), queues })
    await expect(transport.probe(`${name}-orders`)).resolves.toBeUndefined()
  })

  it('reports attributes that differ, and changes nothing', async () => {
    await using place = await arrangeQueue(sqs, { attributes: { VisibilityTimeout: '60' } })
    const queues = [{ name: place.name, attributes: { VisibilityTimeout: '30' } }]
    for (let time = 0; time < 2; time += 1) {
      await expect(declareSqsQueues({ client: place.client, queues })).rejects.toThrow(
        `expected VisibilityTimeout of ${place.name} to be 30, found 60`,
      )
    }
  })

  it.each(['GetQueueUrl', 'GetQueueAttributes', 'CreateQueue'])(
    'ends when %s is never answered',
    async (action) => {
      await using place = await arrangeQueue(sqs)
      place.proxy.meet(action, { kind: 'stall' })
      const name = action === 'GetQueueAttributes' ? place.name : `${place.name}-new`
      const clientOptions = sqsSettings(place.proxy.url)
      await expect(
        declareSqsQueues({ clientOptions, queues: [{ name }], requestTimeoutMs: 300 }),
      ).rejects.toMatchObject({ code: 'TRANSPORT_UNAVAILABLE' })
    },
  )

  it('refuses a FIFO queue whose dead letters would go to a standard queue', async () => {
    await using place = await arrangeQueue(sqs)
    const queues = [{ name: 'orders.fifo', deadLetter: { queue: 'dead' } }]
    await expect(declareSqsQueues({ client: place.client, queues })).rejects.toThrow(
      'both FIFO queues or none',
    )
  })

  it('creates a chain of dead-letter queues from its end', async () => {
    await using place = await arrangeQueue(sqs)
    const named = (index: number): string => `${place.name}-${String(index)}`
    const queues = [0, 1, 2].map((index) => ({ name: named(index), deadLetter: { queue: named(index + 1) } }))
    await declareSqsQueues({ client: place.client, queues })
    await expect(declareSqsQueues({ client: place.client, queues, mode: 'verify' })).resolves.toBeUndefined()
  })

  it('compares policies deeply, regardless of their formatting', async () => {
    const policy = (Statement: object) => ({ Policy: JSON.stringify({ Statement }) })
    await using place = await arrangeQueue(sqs, {
      attributes: policy([{ Effect: 'Allow', Action: 'sqs:SendMessage' }]),
    })
    const declare = (Effect: string): Promise<void> =>
      declareSqsQueues({
        client: place.client,
        queues: [{ name: place.name, attributes: policy([{ Action: ['sqs:SendMessage'], Effect }]) }],
      })
    await declare('Allow')
    await expect(declare('Deny')).rejects.toThrow('expected Policy')
  })
})
