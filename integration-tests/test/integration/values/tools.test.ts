import { describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, defineJob, reject, silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { memoryStorage } from '@litebus/storage-memory'
import { toStandardJsonSchema } from '@valibot/to-json-schema'
import { type } from 'arktype'
import * as v from 'valibot'
import { z } from 'zod'
import { arrange } from '../../../support/operations/sql-caller.ts'
import { encryption } from '../../../support/payloads/keys.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'
import { by, hour } from '../../../support/storages/workflow-service.ts'

const at = new Date('2027-01-02T00:00:00.000Z')
const text = '{"at":"2027-01-02T00:00:00.000Z","$litebus":{"at":"Date"}}'
const malformed = '{"lines":[{"at":"tomorrow"}],"$litebus":{"lines":{"*":{"at":"Date"}}}}'
const place = 'in $litebus for message.lines[0].at'
const bill = defineJob<unknown, unknown>({ name: 'bill', version: 1 })
const flow = defineJob<null, unknown>({ name: 'flow', version: 1 })
const paid = defineContract<unknown>({ name: 'paid', version: 1 })
const credentials = { application: ['app'] }
const cases = storageKinds.flatMap((kind) => [
  [kind, 'clear', {}] as const,
  [kind, 'encrypted', { encryption }] as const,
])

describe.each(cases)('type notes in %s, %s', (kind, _, options) => {
  async function open() {
    const scope = new AsyncDisposableStack()
    const data = scope.use(await testStorage(kind))
    const seen: unknown[] = []
    const handlers = [
      defineHandler({
        contract: bill,
        handle: (one) => ('bad' in (one as object) ? reject({ code: 'BAD' }) : seen.push(one)),
      }),
      defineWorkflow({
        contract: flow,
        async handle(_message, { step, receive }) {
          await step('read', () => ({ 'ann@example.org': 7n }))
          seen.push(await receive('paid', paid, { timeoutMs: hour }))
        },
      }),
    ]
    const bus = scope.use(await createTestBus({ storage: data.open(), handlers, logger, ...options }))
    // A start records which contracts the service handles.
    await using started = createBus({ storage: data.open(), handlers, logger, ...options })
    await started.start()
    const common = { storage: bus.storage, logger, credentials, principal: 'on-call', ...options }
    const operations = createOperations({ ...common, bus, contracts: [bill] })
    return Object.assign(scope, { bus, seen, operations, withoutContracts: createOperations(common) })
  }

  it('are read and checked by send, and a search looks past them', async () => {
    await using service = await open()
    const { operations, bus, seen } = service
    const send = (body: string) => operations.act({ action: 'send', contract: 'bill', body }, by)
    await expect(send(malformed)).rejects.toThrow(place)
    await send(text)
    await send('{"$value":["7"],"$litebus":{"*":"bigint"}}')
    await bus.runUntilIdle()
    expect(new Set(seen)).toStrictEqual(new Set([{ at }, [7n]]))
    const payload = { field: '', equals: '7' }
    expect((await operations.messages({ state: 'succeeded', contract: 'bill', payload })).items).toHaveLength(
      1,
    )
  })

  it('are read and checked by signal, shown with the value of a step, and erased with it', async () => {
    await using service = await open()
    const { withoutContracts: operations, bus, seen } = service
    const { id } = await bus.deliver(flow, null)
    const signal = (body: string) =>
      operations.act({ action: 'signal', id, signal: 'paid', version: 1, body }, by)
    await expect(signal(malformed)).rejects.toThrow(place)
    await signal(text)
    await bus.runUntilIdle()
    expect(seen).toStrictEqual([{ state: 'received', payload: { at } }])
    expect(await operations.stepValues(id)).toEqual([
      { step: 'read', text: '{"ann@example.org":"7","$litebus":{"ann@example.org":"bigint"}}' },
      { step: 'paid', text },
    ])
    const stored = async () => JSON.stringify(await bus.storage.inbox.steps.read(id))
    expect((await stored()).includes('ann@')).toBe(!('encryption' in options))
    await operations.erase({ ids: [id] }, by)
    expect(await stored()).toBe('[]')
  })

  it('cannot be dropped by a correction unawares', async () => {
    await using service = await open()
    const { bus, seen } = service
    const { id } = await bus.deliver(bill, { at, bad: true })
    for (const operations of [service.operations, service.withoutContracts]) {
      const correct = (body: string) => operations.act({ action: 'correct', id, body }, by)
      await expect(correct('{"at":"2027-01-02T00:00:00.000Z"}')).rejects.toThrow(
        'expected the member $litebus',
      )
      await expect(correct(malformed)).rejects.toThrow(place)
    }
    await service.operations.act({ action: 'correct', id, body: text }, by)
    await bus.storage.inbox.requeue({ contracts: ['bill'] })
    await bus.runUntilIdle()
    expect(seen).toStrictEqual([{ at }])
  })

  it('make a dead letter that names the field if they are malformed', async () => {
    await using service = await open()
    const { bus } = service
    const message = { id: crypto.randomUUID(), contractName: 'bill', contractVersion: 1 }
    await bus.storage.inbox.append([{ ...message, body: Buffer.from(malformed) }])
    await bus.runUntilIdle()
    expect(await bus.deadLetters()).toMatchObject([
      { code: 'PAYLOAD_INVALID', attempts: 1, error: expect.stringContaining(place) },
    ])
  })

  it('and the order of fields make no conflict of a key, also after retention', async () => {
    await using service = await open()
    const { bus } = service
    const send = (message: object) => bus.send(bill, message, { idempotency: { key: 'k' } })
    const compare = async () => {
      expect(await send({ rows: [{ id: 1n, at }], n: 1 })).toMatchObject({ outcome: 'alreadySent' })
      await expect(send({ rows: [{ id: 2n, at }], n: 1 })).rejects.toMatchObject({
        code: 'IDEMPOTENCY_CONFLICT',
      })
    }
    const { id } = await send({ n: 1, rows: [{ at, id: 1n }] })
    await compare()
    await bus.runUntilIdle()
    await bus.storage.inbox.runRetention({ retentionMs: 0 })
    expect(await bus.storage.inbox.get(id)).toMatchObject({ payload: 'deleted' })
    await compare()
  })

  it('leave no digest of an erased payload', async () => {
    await using service = await open()
    const { bus, operations } = service
    const { id } = await bus.deliver(bill, { n: 1 }, { idempotency: { key: 'k' } })
    const digest = async () => (await bus.storage.inbox.get(id))?.message.sortedDigest
    // After retention, an erasure looks only for unkeyed digests, which would confirm a guessed payload.
    if (!('encryption' in options)) await bus.storage.inbox.runRetention({ retentionMs: 0 })
    expect(await digest()).toEqual(expect.any(String))
    await operations.erase({ ids: [id] }, by)
    expect(await digest()).toBeUndefined()
  })
})

it.each([
  ['zod', z.object({ at: z.date(), id: z.bigint() })],
  ['valibot', toStandardJsonSchema(v.object({ at: v.date(), id: v.bigint() }))],
  ['ArkType', type({ at: 'Date', id: 'bigint' })],
])('the example of a payload in %s has the notes that its schema needs', async (_, schema) => {
  const contract = { ...bill, schema }
  await using bus = createBus({
    storage: memoryStorage(),
    handlers: [defineHandler({ contract, handle: () => 1 })],
    logger,
  })
  await bus.start()
  const operations = createOperations({ storage: bus.storage, bus, contracts: [contract], credentials })
  const body = String((await operations.sendableContracts())[0]?.examples?.[0]?.payload)
  expect(JSON.parse(body)).toMatchObject({ $litebus: { at: 'Date', id: 'bigint' } })
  expect(await operations.payloadIssues({ contract: 'bill', body })).toEqual([])
})

it('SQL writes notes, and malformed ones make a dead letter that names the field', async () => {
  await using test = await arrange()
  const seen: unknown[] = []
  const handlers = [defineHandler({ contract: bill, handle: (one) => seen.push(one) })]
  const bus = await test.start({ publishes: [], fromSql: [bill], handlers })
  await test.enqueue(
    `'bill', json_build_object('at', timestamptz '2027-01-02 01:00+01', 'id', 9007199254740993::text, '$litebus', '{"at":"Date","id":"bigint"}'::json)`,
  )
  await test.enqueue(`'bill', $1`, [malformed])
  await bus.drain()
  expect(seen).toStrictEqual([{ at, id: 9_007_199_254_740_993n }])
  const { records } = await bus.storage.inbox.query({ states: ['parked'] })
  expect(records).toMatchObject([
    { failures: [{ code: 'PAYLOAD_INVALID', text: expect.stringContaining(place) }] },
  ])
})
