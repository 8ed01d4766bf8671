import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import type { OutboundMessage } from '@litebus/core/adapter'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { sqsSettings } from '../../../../integration-tests/support/services/sqs/sqs-client.ts'
import type { SqsFault } from '../../../../integration-tests/support/services/sqs/sqs-proxy.ts'
import { writeMessage } from '../../src/headers.ts'
import { arrangeQueue, requestsOf, type ArrangedQueue } from '../support/arrange-queue.ts'
import { until } from '../../../../integration-tests/support/services/eventually.ts'

const mebibyte = 1024 * 1024

interface Entry {
  readonly Id: string
}

/** A message that takes so many bytes with its attributes. */
function sized(queue: ArrangedQueue, id: string, bytes: number): OutboundMessage {
  const message = queue.message(id, { body: Buffer.from('x') })
  const overhead = (writeMessage(message)?.bytes ?? 0) - 1
  return { ...message, body: Buffer.alloc(bytes - overhead, 'x') }
}

async function outcomesOf(
  { transport }: Pick<ArrangedQueue, 'transport'>,
  messages: readonly OutboundMessage[],
): Promise<readonly string[]> {
  const outcomes = await transport.publisher.publish(messages)
  return outcomes.map((outcome) =>
    'failure' in outcome ? `${outcome.status} ${outcome.failure.code}` : outcome.status,
  )
}

/** Changes what the answer to a batch says of one of its entries. */
function withEntry(id: string, failure?: { readonly Code: string; readonly SenderFault: boolean }): SqsFault {
  return {
    kind: 'change',
    answer: (answer) => {
      const stored = (answer['Successful'] ?? []) as readonly Entry[]
      return {
        Successful: stored.filter(({ Id }) => Id !== id),
        Failed: failure === undefined ? [] : [{ Id: id, ...failure }],
      }
    },
  }
}

await describeWithServices('publishing to SQS', ['sqs'], ({ sqs }) => {
  it('fills requests to the last byte and the tenth message', async () => {
    await using queue = await arrangeQueue(sqs)
    const { proxy, message } = queue
    const exact = [sized(queue, 'a', mebibyte / 2), sized(queue, 'b', mebibyte / 2)]
    expect(await outcomesOf(queue, exact)).toEqual(['confirmed', 'confirmed'])
    expect(requestsOf(proxy, 'SendMessageBatch')).toBe(1)
    const over = [sized(queue, 'c', mebibyte / 2), sized(queue, 'd', mebibyte / 2 + 1)]
    expect(await outcomesOf(queue, over)).toEqual(['confirmed', 'confirmed'])
    expect(requestsOf(proxy, 'SendMessageBatch')).toBe(3)
    const many = Array.from({ length: 21 }, (_, index) => message(`m-${String(index)}`))
    expect(new Set(await outcomesOf(queue, many))).toEqual(new Set(['confirmed']))
    expect(requestsOf(proxy, 'SendMessageBatch')).toBe(6)
    expect((await queue.count()).ready).toBe(25)
  })

  it('takes the limit of the queue, and rejects what is one byte larger without a request', async () => {
    await using whole = await arrangeQueue(sqs)
    await using small = await arrangeQueue(sqs, { attributes: { MaximumMessageSize: '2048' } })
    for (const [queue, limit] of [
      [whole, mebibyte],
      [small, 2048],
    ] as const) {
      expect(await outcomesOf(queue, [sized(queue, 'large', limit + 1)])).toEqual([
        'rejected MESSAGE_TOO_LARGE',
      ])
      expect(requestsOf(queue.proxy, 'SendMessageBatch')).toBe(0)
      expect(await outcomesOf(queue, [sized(queue, 'fits', limit)])).toEqual(['confirmed'])
      expect(queue.transport.capabilitiesOf(queue.name).maxMessageBytes).toBe(limit)
    }
  })

  const lost = 'ambiguous CONNECTION_LOST'
  it.each<[string, SqsFault, readonly [string, string], number]>([
    ['fails inside', { kind: 'refuse', status: 500, code: 'InternalError' }, [lost, lost], 0],
    ['says nothing', { kind: 'stall' }, ['ambiguous PUBLISH_TIMEOUT', 'ambiguous PUBLISH_TIMEOUT'], 0],
    ['hangs up before its answer', { kind: 'lose' }, [lost, lost], 2],
    ['hangs up within its answer', { kind: 'lose', after: 'half' }, [lost, lost], 2],
    [
      'answers with a wrong checksum',
      {
        kind: 'change',
        answer: ({ Successful }) => ({
          Successful: (Successful as readonly Entry[]).map((entry) => ({ ...entry, MD5OfMessageBody: '0' })),
        }),
      },
      [lost, lost],
      2,
    ],
    ['leaves a message out of its answer', withEntry('1'), ['confirmed', lost], 2],
    [
      'refuses one message',
      withEntry('1', { Code: 'InvalidMessageContents', SenderFault: true }),
      ['confirmed', 'rejected SQS_InvalidMessageContents'],
      2,
    ],
    [
      'has no rights for the key of the queue',
      { kind: 'refuse', status: 400, code: 'KmsAccessDenied' },
      ['rejected SQS_ACCESS_REFUSED', 'rejected SQS_ACCESS_REFUSED'],
      0,
    ],
    [
      'has no such queue any more',
      { kind: 'refuse', status: 400, code: 'QueueDoesNotExist' },
      ['rejected DESTINATION_MISSING', 'rejected DESTINATION_MISSING'],
      0,
    ],
  ])('a service that %s gives each message its own outcome', async (_, fault, expected, stored) => {
    const clock = manualClock()
    const requestTimeoutMs = 4000
    await using queue = await arrangeQueue(sqs, { options: { clock, requestTimeoutMs } })
    queue.proxy.meet('SendMessageBatch', fault)
    const outcomes = outcomesOf(queue, [queue.message('a'), queue.message('b')])
    await until(() => requestsOf(queue.proxy, 'SendMessageBatch') > 0)
    if (fault.kind === 'stall') await clock.advance(requestTimeoutMs)
    expect(await outcomes).toEqual(expected)
    expect((await queue.count()).ready).toBe(stored)
    expect(requestsOf(queue.proxy, 'SendMessageBatch')).toBe(1)
  })

  it('resends only entries that were throttled or failed individually', async () => {
    await using queue = await arrangeQueue(sqs)
    queue.proxy.meet(
      'SendMessageBatch',
      { kind: 'refuse', status: 400, code: 'RequestThrottled' },
      { kind: 'refuse', status: 400, code: 'KmsThrottled' },
      withEntry('1', { Code: 'InternalError', SenderFault: false }),
    )
    const batch = ['a', 'b', 'c'].map((id) => queue.message(id))
    expect(await outcomesOf(queue, batch)).toEqual(['confirmed', 'confirmed', 'confirmed'])
    const sent = queue.proxy.requests
      .filter(({ action }) => action === 'SendMessageBatch')
      .map(({ body }) =>
        (body['Entries'] as readonly { readonly MessageBody: string }[]).map((one) => one.MessageBody),
      )
    expect(sent).toEqual([['a', 'b', 'c'], ['a', 'b', 'c'], ['a', 'b', 'c'], ['b']])
  })

  it('keeps a message ambiguous if its first attempt failed with a server error', async () => {
    await using queue = await arrangeQueue(sqs)
    queue.proxy.meet('SendMessageBatch', withEntry('0', { Code: 'InternalError', SenderFault: false }))
    queue.proxy.meet('SendMessageBatch', { kind: 'refuse', status: 400, code: 'InvalidMessageContents' })
    expect(await outcomesOf(queue, [queue.message('a')])).toEqual(['ambiguous SQS_InvalidMessageContents'])
  })

  it.each(['InvalidMessageContents', 'RequestThrottled'])(
    'reports a message as ambiguous after %s in a request that the client retried',
    async (Code) => {
      await using queue = await arrangeQueue(sqs)
      const transport = queue.connect({ clientOptions: { ...sqsSettings(queue.proxy.url), maxAttempts: 2 } })
      queue.proxy.meet(
        'SendMessageBatch',
        { kind: 'refuse', status: 500, code: 'InternalError' },
        withEntry('1', { Code, SenderFault: true }),
        { kind: 'refuse', status: 400, code: 'InvalidMessageContents' },
      )
      expect(await outcomesOf({ transport }, [queue.message('a'), queue.message('b')])).toEqual([
        'confirmed',
        'ambiguous SQS_InvalidMessageContents',
      ])
    },
  )

  it('resends each message separately if one caused the whole batch to be refused', async () => {
    await using queue = await arrangeQueue(sqs)
    queue.proxy.meet(
      'SendMessageBatch',
      { kind: 'refuse', status: 400, code: 'InvalidParameterValue' },
      { kind: 'refuse', status: 400, code: 'InvalidParameterValue' },
    )
    const outcomes = await outcomesOf(
      queue,
      ['a', 'b', 'c'].map((id) => queue.message(id)),
    )
    expect([...outcomes].sort()).toEqual(['confirmed', 'confirmed', 'rejected SQS_InvalidParameterValue'])
    expect((await queue.count()).ready).toBe(2)
  })

  it('abandons publishes waiting for a throttled queue when the transport is closed', async () => {
    await using queue = await arrangeQueue(sqs, { options: { publishTimeoutMs: 20_000 } })
    queue.proxy.always('SendMessageBatch', { kind: 'refuse', status: 400, code: 'RequestThrottled' })
    const publishing = outcomesOf(queue, [queue.message('a')])
    await until(() => requestsOf(queue.proxy, 'SendMessageBatch') > 1, { expectation: 'a second attempt' })
    await queue.transport.close()
    expect(await publishing).toEqual([expect.stringContaining('TRANSPORT_CLOSED')])
  })

  it('answers unavailable when nothing listens', async () => {
    await using queue = await arrangeQueue(sqs)
    expect(await outcomesOf(queue, [queue.message('a')])).toEqual(['confirmed'])
    await queue.proxy[Symbol.asyncDispose]()
    // Each previously opened socket may still take one message, whose outcome is then ambiguous.
    const sockets = ['first', 'second', 'third']
    for (const id of sockets) await outcomesOf(queue, [queue.message(id)])
    expect(await outcomesOf(queue, [queue.message('b')])).toEqual(['unavailable CONNECTION_LOST'])
  })

  it('deduplicates a repeated publish to a FIFO queue', async () => {
    await using queue = await arrangeQueue(sqs, { fifo: true })
    queue.proxy.meet('SendMessageBatch', { kind: 'lose' })
    const message = queue.message('once', { orderingKey: 'order 7' })
    expect(await outcomesOf(queue, [message])).toEqual([lost])
    expect(await outcomesOf(queue, [message])).toEqual(['confirmed'])
    expect(await queue.count()).toEqual({ ready: 1, hidden: 0 })
  })

  it.each([{ deduplicationId: null }, { contentType: null }])(
    'rejects only the message with %j, even behind another of its key',
    async (wrong) => {
      await using queue = await arrangeQueue(sqs, { fifo: true })
      const messages = [
        queue.message('a', { orderingKey: 'key' }),
        queue.message('b', { orderingKey: 'key', ...(wrong as object) }),
        queue.message('c'),
      ]
      expect(await outcomesOf(queue, messages)).toEqual(['confirmed', 'rejected HEADER_INVALID', 'confirmed'])
    },
  )

  it('publishes without a message group if fairShareOf returns no string', async () => {
    await using queue = await arrangeQueue(sqs, { options: { fairShareOf: () => null as never } })
    expect(await outcomesOf(queue, [queue.message('a')])).toEqual(['confirmed'])
  })

  it('warns once when fairShareOf throws for many messages', async () => {
    await using queue = await arrangeQueue(sqs)
    const warnings: string[] = []
    const keep = (line: string): void => void warnings.push(line)
    const transport = queue.connect({
      logger: { debug: () => undefined, info: () => undefined, warn: keep, error: keep },
      fairShareOf() {
        throw new Error('a fault of the application')
      },
    })
    await outcomesOf({ transport }, [queue.message('a'), queue.message('b')])
    expect(warnings).toEqual([expect.stringContaining('fairShareOf threw')])
  })

  it('sets the fair-queue group on a standard queue, and still sends a message whose group is unknown', async () => {
    await using queue = await arrangeQueue(sqs)
    const ofTenant = (id: string, tenant: string): OutboundMessage =>
      queue.message(id, { headers: { 'tenant-id': tenant } })
    const messages = [ofTenant('a', 'acme'), ofTenant('b', 'Zürich 東京'), queue.message('c')]
    expect(await outcomesOf(queue, messages)).toEqual(['confirmed', 'confirmed', 'confirmed'])
    const own = queue.connect({
      fairShareOf({ messageId }) {
        if (messageId === 'd') return 'shop-7'
        throw new Error('a fault of the application')
      },
    })
    const further = [queue.message('d'), queue.message('e')]
    expect(await outcomesOf({ transport: own }, further)).toEqual(['confirmed', 'confirmed'])
    const groups = queue.proxy.requests
      .filter(({ action }) => action === 'SendMessageBatch')
      .flatMap(({ body }) => body['Entries'] as readonly { readonly MessageGroupId?: string }[])
      .map(({ MessageGroupId }) => MessageGroupId)
    expect(groups).toEqual([
      'acme',
      expect.stringMatching(/^litebus-sha256-/u),
      undefined,
      'shop-7',
      undefined,
    ])
  })

  it.each([
    ['SendMessageBatch', 400, 'RequestExpired', 'AUTHORIZATION'],
    ['SendMessageBatch', 400, 'InvalidSignatureException', 'AUTHORIZATION'],
    ['SendMessageBatch', 403, 'Forbidden', 'DEPENDENCY'],
    ['SendMessageBatch', 404, 'NotFound', 'DEPENDENCY'],
    ['GetQueueUrl', 400, 'InvalidAction', 'DEPENDENCY'],
  ])('does not blame messages where %s is refused with %i %s', async (action, status, code, category) => {
    await using queue = await arrangeQueue(sqs)
    queue.proxy.always(action, { kind: 'refuse', status, code })
    const outcome = { status: 'rejected', failure: { category } }
    expect(await queue.transport.publisher.publish([queue.message('a'), queue.message('b')])).toMatchObject([
      outcome,
      outcome,
    ])
    expect(requestsOf(queue.proxy, action)).toBe(1)
  })
})
