import { randomBytes, randomUUID } from 'node:crypto'
import { describe, expect, it } from '@jest/globals'
import { defineWorkflow, sendSignal, type WorkflowContext } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { z } from 'zod'
import { by, hour, succeeded } from '../../../support/storages/workflow-service.ts'
import { storageKinds, testStorage, type StorageKind } from '../../../support/storages/tested-storages.ts'
import { operatorOf } from '../../../support/workflows/operator.ts'

const encryption = { keys: { one: randomBytes(32) }, currentKey: 'one', identityKey: 'one' }

/** A booking must be in the future, until `world.isPast`. Its schema generates an id for each guest. */
async function hotel(
  kind: StorageKind,
  flow: (booking: unknown, context: WorkflowContext, signal: typeof confirmed) => Promise<unknown>,
  options: object = {},
  sendOptions: object = {},
) {
  const scope = new AsyncDisposableStack()
  const data = scope.use(await testStorage(kind))
  Object.assign(world, { isPast: false, hasCurrency: false })
  const handlers = [
    defineWorkflow({ contract: book, handle: (booking, context) => flow(booking, context, confirmed) }),
    defineHandler({ contract: offer, handle: () => booking as never }),
  ]
  const bus = scope.use(await createTestBus({ ...data.forTestBus(), handlers, logger, ...options }))
  const { id } = await bus.send(book, booking, sendOptions)
  await bus.runUntilIdle()
  return Object.assign(scope, { bus, id, job: bus.jobOf(book, id) })
}

const world = { isPast: false, hasCurrency: false }
const schema = z
  .object({
    from: z.coerce.date<string>().refine(() => !world.isPast),
    guests: z.array(z.object({ name: z.string(), id: z.string().default(randomUUID) })),
  })
  .transform((value) => ({ ...value, ...(world.hasCurrency && { currency: 'EUR' }) }))
const book = defineJob({ name: 'book', version: 1, schema, result: z.unknown() })
const confirmed = defineContract({ name: 'confirmed', version: 1, schema })
const offer = defineJob({ name: 'offer', version: 1, schema: z.null(), result: schema })
const booking = { from: '2030-01-01T00:00:00.000Z', guests: [{ name: 'Ann' }] }

/** Returns the value of the first run and that of the second. */
async function twice(value: unknown, { step, sleep }: WorkflowContext) {
  const describe = () => ({ ...(value as { from: Date }), from: (value as { from: Date }).from.getTime() })
  const first = await step('deposit', describe)
  await sleep('until arrival', hour)
  return { first, second: describe() }
}

describe.each(storageKinds)('in %s', (kind) => {
  describe.each([
    ['payload', (value: unknown, context: WorkflowContext) => twice(value, context)],
    [
      'signal',
      async (_: unknown, context: WorkflowContext, signal: typeof confirmed) =>
        twice(Reflect.get(await context.receive('answer', signal, { timeoutMs: hour }), 'payload'), context),
    ],
    [
      'result of a child',
      async (_: unknown, context: WorkflowContext) =>
        twice(Reflect.get(await context.run('offer', offer, null), 'result'), context),
    ],
  ])('the %s of a workflow', (_, flow) => {
    it.each([
      ['keeps its generated defaults', {}, {}, {}],
      ['is not refused at a wake-up', { isPast: true }, {}, {}],
      ['is not refused with encryption', { isPast: true }, {}, { encryption }],
      ['gets the defaults that a release adds', { hasCurrency: true }, { currency: 'EUR' }, {}],
    ])('%s', async (__, change, added, options) => {
      await using service = await hotel(kind, flow, options)
      const { bus, id, job } = service
      await sendSignal(bus, confirmed, booking, { job: book, id })
      await bus.runUntilIdle()
      Object.assign(world, change)
      await bus.advance(2 * hour)
      const status = await job.status()
      const { first } = (Reflect.get(status, 'result') ?? {}) as { first?: object }
      expect(first).toEqual({
        from: Date.parse(booking.from),
        guests: [{ name: 'Ann', id: expect.any(String) }],
      })
      expect(status).toEqual(succeeded({ first, second: { ...first, ...added } }))
    })
  })

  it('a new version of the contracts keeps the generated defaults of a job in flight', async () => {
    await using data = await testStorage(kind)
    const seen: string[] = []
    const note = defineContract<number>({ name: 'note', version: 1 })
    const release = async (version: number) => {
      const terms = { version, schema, ...(version > 1 && { upcast: { 1: (value: unknown) => value } }) }
      const [job, signal] = [
        defineJob({ name: 'book', ...terms }),
        defineContract({ name: 'confirmed', ...terms }),
      ]
      const workflow = defineWorkflow({
        contract: job,
        async handle(payload, { receive }) {
          seen.push(JSON.stringify([payload, await receive('answer', signal, { timeoutMs: hour })]))
          for (const name of ['first', 'second']) await receive(name, note, { timeoutMs: hour })
        },
      })
      const bus = await createTestBus({ storage: data.open(), handlers: [workflow], logger })
      return { bus, job, signal }
    }
    world.isPast = false
    const { bus, job, signal } = await release(1)
    const { id } = await bus.send(job, booking)
    await sendSignal(bus, signal, booking, { job, id })
    await bus.runUntilIdle()
    await bus.stop()
    const second = await release(2)
    await using next = second.bus
    for (const n of [1, 2]) {
      await sendSignal(next, note, n, { job: second.job, id })
      await next.runUntilIdle()
    }
    expect(seen).toEqual([seen[0], seen[0], seen[0]])
  })

  it('a correction must not omit a generated default', async () => {
    await using service = await hotel(kind, twice)
    const operations = createOperations({ storage: service.bus.storage, contracts: [book], logger })
    const body = JSON.stringify({ ...booking, guests: [{ name: 'Anne' }] })
    await expect(operations.preview({ action: 'correct', id: service.id, body })).rejects.toThrow(
      'expected a value for message.guests[0].id',
    )
  })

  it('a correction keeps the defaults that were generated for a body without them', async () => {
    await using service = await hotel(kind, twice, {}, { body: Buffer.from(JSON.stringify(booking)) })
    const { bus, id, job } = service
    const body = JSON.stringify({ ...booking, guests: [{ name: 'Anne' }] })
    await operatorOf(bus.storage).operations.act({ action: 'correct', id, body }, by)
    await bus.advance(2 * hour)
    const { first, second } = Reflect.get(await job.status(), 'result') as Record<
      string,
      z.output<typeof schema>
    >
    expect(second?.guests).toEqual([{ name: 'Anne', id: first?.guests[0]?.id }])
  })

  it('a correction can replace a generated default', async () => {
    await using service = await hotel(kind, twice)
    const { bus, id, job } = service
    const guests = [{ name: 'Ann', id: 'chosen' }]
    const body = JSON.stringify({ ...booking, guests })
    await operatorOf(bus.storage).operations.act({ action: 'correct', id, body }, by)
    await bus.advance(2 * hour)
    expect(await job.status()).toMatchObject({ result: { second: { guests } } })
  })

  it('a payload that no workflow has accepted is still refused', async () => {
    await using service = await hotel(kind, () => Promise.resolve())
    const { id } = await service.bus.send(book, booking)
    world.isPast = true
    await service.bus.runUntilIdle()
    expect(await service.bus.jobOf(book, id).status()).toMatchObject({ failure: { code: 'PAYLOAD_INVALID' } })
  })
})

it('a workflow keeps the default of a payload that is nested thousands of levels deep', async () => {
  const contract = defineJob({
    name: 'deep',
    version: 1,
    schema: z.object({ data: z.unknown(), id: z.string().default(randomUUID) }),
    result: z.boolean(),
  })
  const workflow = defineWorkflow({
    contract,
    async handle({ id }, { step, sleep }) {
      const first = await step('first', () => id)
      await sleep('nap', hour)
      return first === id
    },
  })
  await using bus = await createTestBus({ handlers: [workflow], logger })
  const { id } = await bus.deliver(contract, {
    data: JSON.parse('['.repeat(2500) + ']'.repeat(2500)) as unknown,
  })
  await bus.advance(hour)
  expect(await bus.jobOf(contract, id).status()).toEqual(succeeded(true))
})
