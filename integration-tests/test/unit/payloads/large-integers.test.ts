import { describe, expect, it } from '@jest/globals'
import {
  defineContract,
  failureOf,
  fromCloudEvents,
  fromDebezium,
  jsonSerializer,
  type InboundMessage,
  type MessageContract,
} from '@litebus/core'
import { createContractRegistry } from '@litebus/core/internal'
import { z } from 'zod'

const id = '1724442618569203714'
const contractOf = (schema?: z.ZodType) =>
  defineContract<unknown>({ name: 'closed', version: 1, ...(schema && { schema }) })
const decode = async (contract: MessageContract<unknown>, body: string) =>
  (await createContractRegistry([contract]).decode(contract.name, 1, Buffer.from(body))).message
const delivery = (body: string) =>
  ({ destination: 'in', headers: {}, body: Buffer.from(body) }) as unknown as InboundMessage

describe('a received integer', () => {
  // JavaScript prints 2^60, which is 1152921504606846976, with other digits.
  it.each([
    id,
    `-${id}`,
    '9007199254740993',
    '9007199254740993.0',
    '9.007199254740993e15',
    '1152921504606846976',
    '1e400',
  ])('%s is refused with its path, and without its digits', async (number) => {
    const error = await decode(contractOf(), `{"a":1,"lines":[{},{"id":${number}}]}`).catch(
      (cause: unknown) => cause,
    )
    expect(error).toMatchObject({
      code: 'PAYLOAD_INVALID',
      message: expect.stringContaining('message.lines[1].id'),
    })
    expect(String(error)).not.toContain(number.slice(0, 5))
  })

  it.each([2 ** 53, 2 ** 60, -(2 ** 63), 1e20, 1.2345e21, Number.MAX_VALUE])(
    'is read if LiteBus has written it for %p',
    async (double) => {
      expect(await decode(contractOf(), JSON.stringify([double]))).toEqual([double])
    },
  )

  it.each(['1.0000000000000001e+300', '1.0E20', '0.33333333333333333333', `"${id}"`])(
    '%s is no rounded integer',
    async (text) => {
      expect(await decode(contractOf(), text)).toBe(JSON.parse(text))
    },
  )

  it.each([z.number(), z.unknown(), z.coerce.string(), z.number().transform(String), z.number().catch(0)])(
    'is refused if the schema reads it',
    async (field) => {
      await expect(decode(contractOf(z.object({ id: field })), `{"id":${id}}`)).rejects.toThrow(
        'at message.id',
      )
    },
  )

  it('does no harm if the schema strips it, also in a reaction to a failure', async () => {
    const contract = contractOf(z.object({ name: z.string() }))
    const body = `{"name":"a","id":${id}}`
    expect(await decode(contract, body)).toEqual({ name: 'a' })
    expect(await decode(failureOf(contract), `{"messageId":"m"}\n${body}`)).toEqual({
      messageId: 'm',
      message: { name: 'a' },
    })
  })

  it('is read by a serializer that takes its digits', async () => {
    const deserialize = (body: Uint8Array): unknown =>
      JSON.parse(new TextDecoder().decode(body), (key, value: unknown, context?: { source?: string }) =>
        key === 'id' ? context?.source : value,
      )
    const serializer = {
      contentType: 'application/json',
      serialize: (message: unknown) => jsonSerializer.serialize(message),
      deserialize,
    }
    expect(await decode({ ...contractOf(), serializer }, `{"id":${id}}`)).toEqual({ id })
  })

  it('keeps its digits in the payload and headers of an envelope', () => {
    const event = `{"specversion":"1.0","type":"t","id":"1","source":"s","account":${id},"data":{"id":${id}}}`
    expect(fromCloudEvents()(delivery(event))).toMatchObject({
      body: `{"id":${id}}`,
      headers: { 'ce-account': id },
    })
  })

  it('is text in the timestamps of Debezium, which every change has', () => {
    const change = `{"after":{"ts_ns":1},"source":{"table":"orders","ts_ns":${id}},"op":"c","ts_ns":${id}}`
    const { body = '' } = fromDebezium()(delivery(change)) ?? {}
    expect(jsonSerializer.deserialize(Buffer.from(body))).toEqual({
      after: { ts_ns: 1 },
      source: { table: 'orders', ts_ns: id },
      op: 'c',
      ts_ns: id,
    })
  })
})
