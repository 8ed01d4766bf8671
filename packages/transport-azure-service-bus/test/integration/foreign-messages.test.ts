import { describe, expect, test } from '@jest/globals'
import rhea from 'rhea'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { arrange, outbound } from '../support/arrange.ts'

describe('messages of other publishers', () => {
  test.each([
    ['JSON', { body: { order: 1 } }, '{"order":1}'],
    ['a text', { body: 'text' }, '"text"'],
    ['bytes', { body: Buffer.from('bytes') }, 'bytes'],
    ['a value', { body: 'value', bodyType: 'value' as const }, 'value'],
    ['a sequence', { body: [1, 'two'], bodyType: 'sequence' as const }, '[1,"two"]'],
  ])('with %s as body are read', async (_kind, message, text) => {
    await using arranged = await arrange()
    await arranged.client.createSender('q').sendMessages(message)
    const { deliveries } = await arranged.receive('q')
    await eventually(
      () => {
        expect(deliveries).toHaveLength(1)
      },
      { expectation: 'a delivery' },
    )
    expect(Buffer.from(deliveries[0]?.message.body ?? []).toString()).toBe(text)
  })

  test('with properties of every type are read, and have an identity without an id', async () => {
    await using arranged = await arrange()
    const when = new Date('2026-01-02T03:04:05Z')
    const applicationProperties = {
      text: 'x',
      int: 42,
      long: 2 ** 40,
      double: 0.5,
      yes: true,
      nothing: null,
      when,
    }
    await arranged.client.createSender('q').sendMessages({ body: 1, applicationProperties, subject: 'paid' })
    const { deliveries } = await arranged.receive('q')
    await eventually(
      () => {
        expect(deliveries).toHaveLength(1)
      },
      { expectation: 'a delivery' },
    )
    const [delivery] = deliveries
    expect(delivery?.message.headers).toEqual(applicationProperties)
    expect(delivery?.message.messageId).toBeUndefined()
    expect(delivery?.message.brokerProperties).toEqual({ subject: 'paid' })
    const id = delivery?.deliveryId
    await delivery?.returnToQueue()
    await eventually(
      () => {
        expect(deliveries).toHaveLength(2)
      },
      { expectation: 'it again' },
    )
    expect(id).toBeDefined()
    expect(deliveries[1]?.deliveryId).toBe(id)
  })

  test('that the SDK cannot write are read, whatever their types', async () => {
    await using arranged = await arrange()
    const { data_sections: dataSections } = rhea.message as unknown as {
      readonly data_sections: (parts: readonly Buffer[]) => unknown
    }
    const { types } = rhea as unknown as {
      readonly types: Readonly<Record<string, (value: unknown) => unknown>>
    }
    // The protocol library below the SDK, on a connection that the SDK has a token for.
    await arranged.client.createSender('q').createMessageBatch()
    const { _connectionContext: context } = arranged.client as unknown as {
      readonly _connectionContext: {
        readonly connection: {
          createSender(options: object): Promise<{ send(message: object): void }>
        }
      }
    }
    const sender = await context.connection.createSender({ target: { address: 'q' } })
    sender.send({
      message_id: types['wrap_uuid']?.(Buffer.from('00112233445566778899aabbccddeeff', 'hex')),
      body: dataSections([Buffer.from('{"order"'), Buffer.from(':1}')]),
      application_properties: {
        uuid: types['wrap_uuid']?.(Buffer.alloc(16, 1)),
        long: types['wrap_long']?.(Buffer.from('7fffffffffffffff', 'hex')),
        bytes: types['wrap_binary']?.(Buffer.from('bytes')),
        symbol: types['wrap_symbol']?.('symbol'),
        byte: types['wrap_byte']?.(-1),
      },
    })
    const { deliveries } = await arranged.receive('q')
    await eventually(
      () => {
        expect(deliveries).toHaveLength(1)
      },
      { expectation: 'a delivery' },
    )
    const message = deliveries[0]?.message
    expect(Buffer.from(message?.body ?? []).toString()).toBe('{"order":1}')
    expect(message?.messageId).toBe('00112233445566778899aabbccddeeff')
    expect(message?.headers).toEqual({
      uuid: Buffer.alloc(16, 1),
      long: Buffer.from('7fffffffffffffff', 'hex'),
      bytes: Buffer.from('bytes'),
      symbol: 'symbol',
      byte: -1,
    })
    expect(await deliveries[0]?.accept()).toBe('settled')
  })

  test('can be read by the plain SDK if LiteBus published them', async () => {
    await using arranged = await arrange()
    const body = Buffer.from(JSON.stringify({ order: 1 }))
    await arranged.transport.publisher.publish([outbound('ours', { body, headers: { tenant: 'a' } })])
    const [message] = await arranged.client.createReceiver('q').receiveMessages(1)
    expect(message).toMatchObject({
      body: { order: 1 },
      messageId: 'ours',
      applicationProperties: { tenant: 'a' },
    })
  })

  test('that were dead-lettered are shown with the reason, and stay', async () => {
    await using arranged = await arrange()
    await arranged.transport.publisher.publish([outbound('dead')])
    const { deliveries } = await arranged.receive('q')
    await eventually(
      () => {
        expect(deliveries).toHaveLength(1)
      },
      { expectation: 'a delivery' },
    )
    expect(await deliveries[0]?.discard({ reason: 'BROKEN' })).toBe('settled')
    const path = 'q/$DeadLetterQueue'
    const shown = (await arranged.transport.browser?.browse(path, 10)) ?? []
    expect(shown.map(({ message }) => message.headers)).toEqual([{ DeadLetterReason: 'BROKEN' }])
    expect(await shown[0]?.accept()).toBe('revoked')
    expect(arranged.server.counts(path).ready).toBe(1)
  })
})
