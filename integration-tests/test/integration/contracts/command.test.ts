import { describe, expect, it } from '@jest/globals'
import { asyncApiOf, createBus } from '@litebus/bus'
import { defineContract, defineJob, failureOf, jsonSerializer, type MessageContract } from '@litebus/core'
import { defineSaga } from '@litebus/saga'
import { memoryStorage } from '@litebus/storage-memory'
import { stringify } from 'yaml'
import { z } from 'zod'
import { contracts, documentOf, findingsOf, handlerOf } from '../../../support/contracts/check-documents.ts'
import { readPage } from '../../../support/readmes/pages.ts'

type Contract = MessageContract<unknown>

const total = z.object({ total: z.number() })
const cents = z.object({ cents: z.number() })
const upcast = { 1: (old: unknown) => old }
const v1 = defineContract({ name: 'order.placed', version: 1, stream: 'orders', schema: total })
const v2 = defineContract({ name: 'order.placed', version: 2, stream: 'orders', schema: cents })
const plain = defineContract({ name: 'bill', version: 1, schema: total })
const command = { ...plain, receiver: 'billing' }
const job = defineJob({ name: 'charge', version: 1, schema: total, result: total })
const orders = (...publishes: Contract[]) => documentOf('orders', { publishes })
const billing = (contract: Contract, options: Parameters<typeof documentOf>[1] = {}) =>
  documentOf('billing', { handlers: [handlerOf(contract)], ...options })
const moved = { ...v1, stream: 'sales' }
const onlyV1 = billing(v1, { ignoreVersions: [v2] })
const onlyV2 = billing(v2, { ignoreVersions: [v1] })
const sender = (contract: Contract) => documentOf('orders', { sends: [contract] })
const withSaga = (schema: z.ZodType<object>) => {
  const state = defineContract({ name: 'checkout', version: 1, schema })
  const saga = defineSaga({
    state,
    steps: ({ start }) => [start(v1, { key: () => 'k', handle: () => ({}) })],
  })
  return documentOf('billing', { sagas: [saga] })
}
const linesOf = async (...args: readonly (string | object)[]) =>
  (await findingsOf(...args))
    .map(({ severity, problem, remedy }) => `${severity}: ${problem} ${remedy}`)
    .join('\n')
const none = /^$/

describe('a document', () => {
  it('does not depend on the order of handlers, or on the release', () => {
    const handlers = [handlerOf(v1), handlerOf({ ...v1, schema: cents }, 'mail'), handlerOf(job)]
    expect(JSON.stringify(documentOf('billing', { handlers }))).toBe(
      JSON.stringify(documentOf('billing', { handlers: handlers.toReversed(), version: 'next' })),
    )
  })

  it('has the steps of sagas, and no messages of LiteBus itself', () => {
    expect(Object.keys(withSaga(total).operations)).toEqual([
      'receive.sagas.checkout.v1',
      'receive.stream.order.placed.v1.checkout',
      'send.sagas.checkout.v1',
    ])
    expect(billing(job, { handlers: [handlerOf(job), handlerOf(failureOf(job))], fromSql: [job] })).toEqual(
      billing(job),
    )
  })

  it('needs a bus and a name', () => {
    const bus = createBus({ storage: memoryStorage(), sends: [job] })
    expect(() => asyncApiOf(bus)).toThrow('expected the name of the service')
    expect(() => asyncApiOf({} as never)).toThrow('expected a bus')
    expect(asyncApiOf(bus, { service: 'web', version: '2' }).info).toEqual({ title: 'web', version: '2' })
  })
})

describe('litebus contracts', () => {
  it('prints what the guide shows', async () => {
    const { code, out } = await contracts(orders({ ...v1, schema: cents }), billing(v1))
    expect(code).toBe(3)
    expect(readPage('docs/guides/contract-checks.md')).toContain(`*.json\n${out}\n`)
  })

  it('names the group and the nested field', async () => {
    const nested = (item: z.ZodType) => ({ ...v1, schema: z.object({ lines: z.array(item).nullable() }) })
    const handlers = [handlerOf(nested(total)), handlerOf(nested(cents), 'mail')]
    expect(await findingsOf(orders(nested(total)), billing(v1, { handlers }))).toMatchObject([
      {
        contract: 'order.placed',
        writer: 'orders',
        reader: 'billing',
        group: 'mail',
        field: 'lines[].cents',
      },
    ])
  })

  it.each<[string, object[], RegExp]>([
    ['an event without a subscriber', [orders(v1)], none],
    ['a newer version', [orders(v2), billing(v1)], /^conflict.*First deploy the reader/],
    ['a missing upcaster', [orders(v1), billing(v2)], /^conflict.*upcasters from version 1/],
    ['an upcaster', [orders(v1), billing({ ...v2, upcast })], /^unchecked.*$/],
    ['two versions', [orders(v1, v2), billing(v1)], /^conflict.*version: 2 } in its ignoreVersions/],
    ['one of them ignored', [orders(v1, v2), billing(v1, { ignoreVersions: [v2] })], none],
    ['both handled', [orders(v1, v2), billing({ ...v2, upcast })], /warning.*more than once/],
    ['the only one ignored', [orders(v2), billing(v1, { ignoreVersions: [v2] })], /^conflict.*gets no other/],
    [
      'a process that sends only the ignored one',
      [orders(v1), orders(v2), onlyV1],
      /^conflict.*gets no other/,
    ],
    ['the handled one on another stream', [orders(moved, v2), onlyV1], /^conflict.*gets no other/],
    ['a lower size limit', [orders(v1), billing(v1, { maxMessageBytes: 9 })], /^conflict.*the reader 9\./],
    ['no size limit', [orders(v1), billing(v1, { maxMessageBytes: 0 })], none],
    [
      'another serializer',
      [orders({ ...v1, serializer: { ...jsonSerializer, contentType: 'a/b' } }), billing(v1)],
      /^conflict.*a\/b/,
    ],
    ['another stream', [orders(v1), billing({ ...v1, stream: 'sales' })], /^conflict.*subscribes to sales/],
    ['a moving stream', [orders(v1), billing({ ...v1, stream: 'sales', movedFrom: 'orders' })], none],
    ['a handled command', [sender(command), billing(command)], none],
    ['an unhandled command', [sender(command), billing(v1)], /^conflict: It has no handler/],
    ['a receiver without a queue', [sender(command), billing(plain)], /^conflict.*names this receiver/],
    ['an unknown receiver', [sender(command)], /^conflict.*Pass the file of billing/],
    [
      'a routed message',
      [sender(plain), billing({ ...plain, schema: cents }, { source: 'q', ingress: { trustTenant: true } })],
      /^conflict/,
    ],
    [
      'jobs of one name',
      [billing(job), documentOf('mail', { handlers: [handlerOf({ ...job, version: 2 })] })],
      none,
    ],
  ])('judges %s', async (_, documents, expected) => {
    expect(await linesOf(...documents)).toMatch(expected)
  })

  const job2 = { ...job, version: 2, upcast, result: cents }
  it.each<[string, object, object[], RegExp]>([
    ['no change', billing(job), [billing(job)], none],
    ['a changed job', billing(job), [billing({ ...job, schema: cents })], /conflict.*an upcaster/],
    ['a wider job', billing(job), [billing({ ...job, schema: total.partial() })], /^warning.*$/],
    ['a missing upcaster', billing(job), [billing({ ...job, version: 2 })], /^conflict.*upcasters from/],
    ['a changed result', billing(job), [billing(job2)], /conflict.*upcastResult/],
    ['an upcast result', billing(job), [billing({ ...job2, upcastResult: upcast })], /^(?!.*conflict)/s],
    ['a removed upcaster', billing({ ...v2, upcast }), [billing(v2)], /^warning.*litebus versions.*$/],
    ['a removed handler', billing(job), [billing(v1)], /^conflict: Its handler was removed.*$/],
    ['an ignored contract', billing(job), [billing(v1, { ignore: [job] })], none],
    ['swapped ignored versions', onlyV1, [orders(v1, v2), onlyV2], /^conflict.*both copies.*$/],
    ['the same, rolled back', onlyV2, [orders(v1, v2), onlyV1], /^conflict.*both copies.*$/],
    ['an upcaster instead', onlyV1, [orders(v1, v2), billing({ ...v2, upcast })], /^(?!.*conflict)/s],
    [
      'a version that old instances drop',
      onlyV1,
      [orders(v2), billing({ ...v2, upcast })],
      /conflict.*no other/,
    ],
    ['events on the former stream', orders(v1), [orders(moved), billing(moved)], /^conflict.*movedFrom/],
    ['a moving stream', orders(v1), [orders(moved), billing({ ...moved, movedFrom: 'orders' })], none],
    ['a changed saga state', withSaga(total), [withSaga(cents)], /conflict/],
    ['events in the outbox', orders(v1), [orders(v2), billing(v2)], /^conflict.*upcasters from/],
    [
      'a field that was always sent',
      billing({ ...v1, schema: z.object({}) }),
      [orders(v1), billing(v1)],
      /^warning.*$/,
    ],
  ])('judges %s against the previous release', async (_, previous, documents, expected) => {
    expect(await linesOf(...documents, '--previous', previous)).toMatch(expected)
  })

  it('fails for a contract without a schema only with --strict', async () => {
    const files = [orders({ name: v1.name, version: 1, stream: 'orders' }), billing(v1)]
    expect(await contracts(...files)).toMatchObject({ code: 0, out: expect.stringContaining('unchecked: 1') })
    expect(await contracts(...files, '--strict')).toMatchObject({ code: 3 })
  })

  it('lists as JSON, and keeps names as text in a diagram', async () => {
    const odd = { ...v1, name: '"]<b>`#;%%' }
    const files = [orders(odd), billing(odd)]
    expect(JSON.parse((await contracts(...files, '--json')).out)).toMatchObject({
      contracts: [
        {
          contract: odd.name,
          writers: [{ service: 'orders' }],
          readers: [{ service: 'billing', versions: [1] }],
        },
      ],
    })
    expect((await contracts(...files, '--mermaid')).out.split('\n  ')).toEqual([
      'flowchart LR',
      's0["billing"]',
      's1["orders"]',
      'c0(["#34;#93;#60;b#62;#96;#35;#59;#37;#37;"])',
      's1 -->|"v1"| c0',
      'c0 -->|"v1"| s0',
    ])
  })
})

describe('a file', () => {
  const document = orders({ ...v1, schema: cents })
  const text = JSON.stringify(document, null, 2)
  const withPayload = (payload: object, more = {}) =>
    JSON.stringify({ ...document, ...more }, (key, value: unknown) => (key === 'payload' ? payload : value))
  const doubling = Array.from({ length: 30 }, (_, index) => ({
    anyOf: [1, 2].map(() => ({ $ref: `#/all/${String(index + 1)}` })),
  }))

  it.each([
    ['a BOM and CRLF', Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`)],
    ['YAML', Buffer.from(stringify(document, { sortMapEntries: true }))],
  ])('gives the same result with %s', async (_, bytes) => {
    expect(await contracts(bytes, billing(v1))).toEqual(await contracts(document, billing(v1)))
  })

  it.each([
    ['save the file as UTF-8', Buffer.from(`\uFEFF${text}`, 'utf16le')],
    ['AsyncAPI version 3', ''],
    ['AsyncAPI version 3', 'openapi: 3.1.0'],
    ['a LiteBus service', 'asyncapi: 3.0.0'],
    ['a LiteBus service', stringify(document).replace(/ +maxMessageBytes.*/s, '')],
    ['a syntax error in line', text.slice(0, 300)],
    ['a newer @litebus/cli', text.replace('"format": 1', '"format": 2')],
    ['a whole number at #/channels', text.replace('"version": 1', '"version": []')],
    ['at most 16 MiB', text.padEnd(2 ** 24 + 1)],
    ['a part of this file', withPayload({ $ref: 'other.json#/info' })],
    ['a part of this file', withPayload({ $ref: '#/missing' })],
    ['schemas in a file', withPayload({ $ref: '#/all/0' }, { all: [...doubling, {}] })],
  ])('is refused by name: %s', async (reason, content) => {
    const { code, err } = await contracts(billing(v1), Buffer.from(content))
    expect([code, err]).toEqual([2, expect.stringMatching(`file-1: expected.*${reason}`)])
  })
})
