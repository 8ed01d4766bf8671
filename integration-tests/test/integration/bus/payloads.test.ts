import { randomUUID } from 'node:crypto'
import { describe, expect, it } from '@jest/globals'
import { type BusOptions, createBus, defineWorkflow, sendSignal } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { createOperations } from '@litebus/operations'
import {
  defineContract,
  type MessageBusContext,
  type MessageContract,
  type SendReceipt,
  defineHandler,
  defineJob,
  reject,
  silentLogger as logger,
} from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { cipherOf } from '@litebus/processing/internal'
import { z } from 'zod'
import { encryption } from '../../../support/payloads/keys.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'
import { sendsOf } from '../../../support/operations/one-action.ts'

const schema = z.object({ id: z.string().default(() => randomUUID()), cents: z.int() })
const paid = defineContract({ name: 'paid', version: 1, schema })
const stripped = defineContract({ name: 'paid', version: 1, schema: schema.omit({ id: true }) })
/** Stores and reads the input unchanged, as release 1.7 has stored it under any schema. */
const unchecked = defineContract<unknown>({ name: 'paid', version: 1 })
const row = { cents: 100, passwordHash: 'secret' }
const generated = { id: expect.any(String), cents: 100 }
const cases = storageKinds.flatMap((kind) => [
  [kind, 'clear', {}] as const,
  [kind, 'encrypted', { encryption }] as const,
])

describe.each(cases)('payloads in %s, %s', (kind, _, common) => {
  async function open() {
    const scope = new AsyncDisposableStack()
    const data = scope.use(await testStorage(kind))
    const storage = data.open()
    const start = async (options: Partial<BusOptions<unknown>>) => {
      const bus = scope.use(createBus({ storage: data.open(), logger, ...common, ...options }))
      await bus.start()
      return bus
    }
    const test = async (options: Pick<BusOptions<unknown>, 'handlers'>) =>
      scope.use(await createTestBus({ ...data.forTestBus(), logger, ...common, ...options }))
    return Object.assign(scope, { start, test, storage })
  }
  const reading = (contract: MessageContract<unknown>, seen: unknown[]) =>
    defineHandler({ contract, handle: (one) => void seen.push(one) })

  it('a repeat with a generated default is no conflict, unlike another input, also after retention', async () => {
    await using service = await open()
    const seen: unknown[] = []
    const bus = await service.start({ handlers: [reading(paid, seen)] })
    // A header must not be taken for the field of the metadata.
    const options = { messageId: uuidV7(), headers: { inputDigest: 'a'.repeat(64) } }
    const compare = async () => {
      expect(await bus.send(paid, row, options)).toMatchObject({ outcome: 'alreadySent' })
      expect(await bus.send(paid, { cents: 100 }, options)).toMatchObject({ outcome: 'alreadySent' })
      await expect(bus.send(paid, { cents: 101 }, options)).rejects.toMatchObject({
        code: 'IDEMPOTENCY_CONFLICT',
      })
    }
    const receipts = await bus.sendBatch(
      paid,
      [1, 2].map(() => ({ message: row, options })),
    )
    expect(receipts.map(({ outcome }) => outcome)).toEqual(['sent', 'alreadySent'])
    await compare()
    await bus.drain()
    await service.storage.inbox.runRetention({ retentionMs: 0 })
    expect(await service.storage.inbox.get(options.messageId)).toMatchObject({ payload: 'deleted' })
    await compare()
    expect(seen).toEqual([generated])
  })

  it.each([
    [paid, 'default'],
    [stripped, 'billing'],
  ])('an idempotency key refuses another payload, also after retention (%#)', async (contract, group) => {
    await using service = await open()
    const seen: unknown[] = []
    const bus = await service.start({ handlers: [{ ...reading(contract, seen), group }] })
    const options = { idempotency: { key: 'refund-7' } }
    const conflict = { code: 'IDEMPOTENCY_CONFLICT', message: expect.stringContaining("'keepFirst'") }
    const sendAll = (...amounts: number[]) =>
      bus.sendBatch(
        contract,
        amounts.map((cents) => ({ message: { cents }, options })),
      )
    const compare = async () => {
      expect(await bus.send(contract, row, options)).toMatchObject({ outcome: 'alreadySent' })
      await expect(bus.send(contract, { cents: 2500 }, options)).rejects.toMatchObject(conflict)
      expect(
        await bus.send(contract, { cents: 2500 }, { idempotency: { key: 'refund-7', mode: 'keepFirst' } }),
      ).toMatchObject({ outcome: 'alreadySent' })
    }
    await expect(sendAll(100, 2500)).rejects.toMatchObject(conflict)
    expect((await sendAll(100, 100)).map(({ outcome }) => outcome)).toEqual(['sent', 'alreadySent'])
    await compare()
    await bus.drain()
    expect(await service.storage.inbox.runRetention({ retentionMs: 0 })).toMatchObject({ payloads: 1 })
    await compare()
    await bus.transaction(async (transaction) => {
      await expect(bus.send(contract, { cents: 1 }, { ...options, transaction })).rejects.toMatchObject(
        conflict,
      )
      await bus.send(contract, { cents: 2 }, { transaction })
    })
    await bus.drain()
    expect(seen).toMatchObject([{ cents: 100 }, { cents: 2 }])
  })

  it.each([stripped, paid])(
    'a send that was stored with all its fields is repeated without effect',
    async (contract) => {
      await using service = await open()
      const options = { messageId: uuidV7() }
      const old = await service.start({ handlers: [reading(unchecked, [])] })
      await old.send(unchecked, row, options)
      await old.stop()
      const bus = await service.start({ handlers: [reading(contract, [])] })
      expect(await bus.send(contract, row, options)).toMatchObject({ outcome: 'alreadySent' })
      await expect(bus.send(contract, { ...row, cents: 1 }, options)).rejects.toMatchObject({
        code: 'IDEMPOTENCY_CONFLICT',
      })
    },
  )

  it("an idempotency key keeps the payload of a handler's first attempt, and refuses any other sender's", async () => {
    await using service = await open()
    const order = defineContract<number[]>({ name: 'order', version: 1 })
    const [seen, answers] = [[] as unknown[], [] as unknown[]]
    const handler = defineHandler({
      contract: order,
      async handle(amounts, context) {
        const { send, attempt } = context as MessageBusContext<unknown>
        for (const cents of amounts) {
          const sending = send(stripped, { cents: cents + attempt }, { idempotency: { key: 'receipt' } })
          answers.push(await sending.then(({ outcome }) => outcome, String))
        }
        if (attempt === 1) throw new Error('busy')
      },
    })
    const bus = await service.test({ handlers: [handler, reading(stripped, seen)] })
    for (const amounts of [[100, 200], [300]]) {
      await bus.send(order, amounts)
      await bus.advance(60_000)
    }
    const conflict = expect.stringContaining("'keepFirst'")
    expect(answers).toEqual(['sent', conflict, 'alreadySent', conflict, conflict, conflict])
    expect(seen).toEqual([{ cents: 101 }])
  })

  it('an idempotency key keeps the payload that a repeated transaction of the first attempt has committed', async () => {
    await using service = await open()
    const order = defineContract<null>({ name: 'order', version: 1 })
    const [seen, answers] = [[] as unknown[], [] as unknown[]]
    let cents = 0
    const handler = defineHandler({
      contract: order,
      async handle(_, context) {
        const { send, attempt } = context as MessageBusContext<unknown>
        const bill = (): Promise<void> =>
          bus.transaction(async (transaction) => {
            const options = { transaction, idempotency: { key: 'receipt' } }
            answers.push(
              await send(stripped, { cents: ++cents }, options).then(({ outcome }) => outcome, String),
            )
            if (cents === 1) throw new Error('deadlock')
          })
        await bill().catch(bill)
        if (attempt === 1) throw new Error('busy')
      },
    })
    const bus = await service.test({ handlers: [handler, reading(stripped, seen)] })
    await bus.send(order, null)
    await bus.advance(60_000)
    expect([answers, seen]).toEqual([['sent', 'sent', 'alreadySent'], [{ cents: 2 }]])
  })

  it('an idempotency key refuses another payload after a retry has rolled back its repeat', async () => {
    await using service = await open()
    const order = defineContract<null>({ name: 'order', version: 1 })
    const answers: unknown[] = []
    const handler = defineHandler({
      contract: order,
      async handle(_, context) {
        const { send, attempt } = context as MessageBusContext<unknown>
        const idempotency = { key: 'receipt' }
        await bus
          .transaction(async (transaction) => {
            await send(stripped, { cents: 1 }, { transaction, idempotency })
            if (attempt > 1) throw new Error('billed already')
          })
          .catch(() => undefined)
        if (attempt === 1) throw new Error('busy')
        answers.push(await send(stripped, { cents: 2 }, { idempotency }).catch((error: unknown) => error))
      },
    })
    const bus = await service.test({ handlers: [handler, reading(stripped, [])] })
    await bus.send(order, null)
    await bus.advance(60_000)
    expect(answers).toMatchObject([{ code: 'IDEMPOTENCY_CONFLICT' }])
  })

  it.each(['handler', 'step'])(
    'an idempotency key refuses the payload that a %s sends after a correction',
    async (sender) => {
      await using service = await open()
      const order = defineContract<number>({ name: 'order', version: 1 })
      const answers: unknown[] = []
      const handle = async (cents: number, context: object) => {
        const { send } = context as MessageBusContext<unknown>
        const sending = send(stripped, { cents }, { idempotency: { key: 'invoice' } })
        answers.push(await sending.then(({ outcome }) => outcome, String))
        return reject({ code: 'TOO_MUCH' })
      }
      const handler =
        sender === 'handler'
          ? defineHandler({ contract: order, handle })
          : defineWorkflow({
              contract: order,
              async handle(cents, { step }) {
                await step('bill', (own) => handle(cents, own))
              },
            })
      const bus = await service.test({ handlers: [handler, reading(stripped, [])] })
      const { id } = await bus.deliver(order, 1000)
      const operations = createOperations({
        storage: bus.storage,
        principal: 'on-call',
        credentials: { application: ['app'] },
        logger,
        ...common,
      })
      await operations.act({ action: 'correct', id, body: '10' }, { actor: 'ann', reason: 'typo' })
      await bus.storage.inbox.requeue({ ids: [id] })
      await bus.runUntilIdle()
      expect(answers).toEqual(['sent', expect.stringContaining("'keepFirst'")])
    },
  )

  it('a recurring timer refuses to omit a random default, and leaves the other defaults to each tick', async () => {
    await using service = await open()
    const seen: unknown[] = []
    let day = 1
    const billed = defineContract({
      name: 'billed',
      version: 1,
      schema: schema.extend({ day: z.int().default(() => day) }),
    })
    const bus = await service.test({ handlers: [reading(billed, seen)] })
    const series = { key: 'ann', everyMs: 60_000, missed: 'once' } as const
    await expect(bus.scheduleRecurring(billed, row as never, series)).rejects.toThrow('message.id')
    await bus.scheduleRecurring(billed, { ...row, id: 'own' }, series)
    for (day = 2; day <= 3; day++) await bus.advance(60_000)
    expect(seen).toEqual([2, 3].map((day) => ({ id: 'own', cents: 100, day })))
  })

  it.each([unchecked, paid])('a follow-up keeps the id of its input in a later attempt', async (first) => {
    await using service = await open()
    const order = defineContract<null>({ name: 'order', version: 1 })
    const receipts: SendReceipt[] = []
    const startWith = (contract: MessageContract<unknown>) => {
      const handler = defineHandler({
        contract: order,
        async handle(_message, context) {
          receipts.push(await context.send(contract, row))
          return reject({ code: 'BAD' })
        },
      })
      return service.start({ handlers: [handler, reading(contract, [])] })
    }
    const old = await startWith(first)
    const { id } = await old.send(order, null)
    await old.drain()
    await old.stop()
    const bus = await startWith(paid)
    await bus.storage.inbox.requeue({ ids: [id] })
    await bus.drain()
    expect(receipts).toEqual([
      { id: receipts[0]?.id, outcome: 'sent' },
      { id: receipts[0]?.id, outcome: 'alreadySent' },
    ])
  })

  it('timers and signals have the declared fields and their defaults, and refuse what cannot be stored', async () => {
    await using service = await open()
    const seen: unknown[] = []
    const job = defineJob<null, null>({ name: 'job', version: 1 })
    const signal = { ...paid, name: 'go' }
    const rawSignal = { ...unchecked, name: 'go' }
    const workflow = defineWorkflow({
      contract: job,
      async handle(_message, { receive }) {
        seen.push(Reflect.get(await receive('go', rawSignal, { timeoutMs: 60_000 }), 'payload'))
        return null
      },
    })
    // Once the timer is set, its schema passes everything on, and so shows what is stored.
    let isSet = false
    const validate = (value: unknown) => (isSet ? { value } : schema['~standard'].validate(value))
    const timer = defineContract<unknown>({
      ...unchecked,
      schema: Object.create(schema, {
        '~standard': { value: { ...schema['~standard'], validate } },
      }) as typeof schema,
    })
    const bus = await service.test({ handlers: [reading(timer, seen), workflow] })
    await bus.schedule(timer, row, { key: 'k', afterMs: 0 })
    isSet = true
    const { id } = await bus.send(job, null)
    await expect(sendSignal(bus, rawSignal, { at: new Response() }, { job, id })).rejects.toThrow(
      'message.at: an instance of Response',
    )
    await expect(bus.schedule(timer, /a/, { key: 'l', afterMs: 0 })).rejects.toThrow('an instance of RegExp')
    await sendSignal(bus, signal, row, { job, id })
    await bus.runUntilIdle()
    expect(seen).toEqual([generated, generated])
  })

  it('an operator sends only the declared fields, and a repeat with a generated default is not called different', async () => {
    await using service = await open()
    const seen: unknown[] = []
    const bus = await service.start({ handlers: [reading(paid, seen)] })
    const access = { principal: 'on-call', credentials: { application: ['app'] }, logger, ...common }
    const sends = sendsOf({ storage: bus.storage, bus, ...access })
    const request = { contract: 'paid', body: JSON.stringify(row), idempotencyKey: 'k' }
    await sends.act(request, { actor: 'on-call', reason: 'lost' })
    const repeat = await sends.act(request, { actor: 'on-call', reason: 'lost' })
    expect(repeat.existing?.payload).toBe('same')
    const bodies = (await bus.storage.inbox.query({})).records.map(async ({ message }) => {
      const { body } = (await cipherOf(encryption).decryptMessage(message)) ?? message
      return JSON.parse(Buffer.from(body).toString()) as unknown
    })
    await bus.drain()
    expect(await Promise.all(bodies)).toEqual(seen)
  })

  it('each send of a loop keeps the options of its call', async () => {
    await using service = await open()
    const seen: string[] = []
    const handle = (user: unknown, { headers }: { headers: Readonly<Record<string, string>> }) =>
      void seen.push(`${String(user)} as ${String(headers['user'])}`)
    const bus = await service.start({
      handlers: [defineHandler({ contract: unchecked, handle })],
      sendMiddleware: [async (_message, next) => Promise.resolve().then(() => next())],
    })
    const options = { headers: { user: '' }, idempotency: { key: '' }, at: new Date(0) }
    const calls = ['u1', 'u2'].map((user) => {
      options.headers.user = options.idempotency.key = user
      return bus.send(unchecked, user, options)
    })
    options.at.setFullYear(2200)
    await Promise.all(calls)
    await bus.drain()
    expect(seen.sort()).toEqual(['u1 as u1', 'u2 as u2'])
  })
})
