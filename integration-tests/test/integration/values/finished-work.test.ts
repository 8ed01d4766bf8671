import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, jest } from '@jest/globals'
import { checkWorkflows, createBus, defineWorkflow } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import {
  defineContract,
  defineHandler,
  defineJob,
  defineTransactionalHandler,
  registerClass,
  silentLogger,
  type FailureClassifier,
  type MessageBusContext,
} from '@litebus/core'
import axios from 'axios'
import got from 'got'
import { z } from 'zod'
import { secret } from '../../../support/payloads/keys.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'
import {
  hour,
  note,
  open,
  succeeded,
  workflow,
  type Flow,
} from '../../../support/storages/workflow-service.ts'

const large = 'x'.repeat(2 ** 22)
const failed = (code: string, text: string) => ({
  state: 'failed',
  failure: { code, text: expect.stringContaining(text) },
})

function logging() {
  const warnings: string[] = []
  return { warnings, logger: { ...silentLogger, warn: (text: string) => warnings.push(text) } }
}

describe.each(storageKinds)('the value of a step in %s', (kind) => {
  const circular: { self?: unknown } = {}
  circular.self = circular
  const deep = Array.from({ length: 100_000 }).reduce((inner) => [inner], [])

  it('never fails its step, and is harmless while nobody reads it', async () => {
    const values = [new Response(), () => 1, circular, large, deep, Promise, new Error('e')]
    const work = jest.fn((value: unknown) => value)
    const { warnings, logger } = logging()
    const flow: Flow = async ({ step, sleep }) => {
      for (const [index, value] of values.entries()) await step(String(index), () => work(value))
      await sleep('replay', hour)
      return 'paid'
    }
    await using service = await open(kind, flow, { logger })
    const job = await service.start()
    await service.bus.advance(2 * hour)
    expect([await job.status(), work.mock.calls.length]).toEqual([succeeded('paid'), values.length])
    expect(warnings).toContainEqual(expect.stringContaining('its value was not stored'))
  })

  it('fails its job when it is read, without reaching a catch, until its class is registered', async () => {
    const name = `Price${kind}`
    class Price {
      readonly #cents: number
      constructor(cents: string) {
        this.#cents = Number(cents)
      }
      get [Symbol.toStringTag]() {
        return name
      }
      withTax() {
        return this.#cents * 2
      }
      toJSON() {
        return String(this.#cents)
      }
    }
    const effects: string[] = []
    await using service = await open(kind, async ({ step }) => {
      try {
        const { price } = await step('charge', () => (effects.push('charge'), { price: new Price('21') }))
        return await step('book', () => price.withTax())
      } catch {
        return step('refund', () => effects.push('refund'))
      }
    })
    const job = await service.start()
    await service.bus.advance(hour)
    expect(await job.status()).toMatchObject(
      failed('PAYLOAD_INVALID', `call registerClass('${name}', ${name})`),
    )
    registerClass(name, Price)
    await service.redrive('parent')
    expect([await job.status(), effects]).toEqual([succeeded(42), ['charge']])
  })

  it('rolls its transaction back if it is too large', async () => {
    let value = large
    await using service = await open(kind, ({ transactionalStep }) =>
      transactionalStep('book', ({ send }) => send(note, 'booked').then(() => value)),
    )
    const job = await service.start()
    expect([await job.status(), service.notes]).toMatchObject([
      failed('STEP_VALUE_INVALID', 'rolled back'),
      [],
    ])
    value = 'small'
    await service.redrive('parent')
    expect([await job.status(), service.notes]).toEqual([succeeded('small'), ['booked']])
  })

  it('is checked with its types before a deployment', async () => {
    const flowOf = (year: number) =>
      workflow(async ({ step, sleep }) => {
        const at = await step('read', () => new Date(0))
        await sleep(at.getUTCFullYear() === year ? 'expected' : 'other', hour)
      })
    await using data = await testStorage(kind)
    const options = { logger: silentLogger, handlers: [flowOf(1970)] }
    await using running = await createTestBus({ storage: data.open(), ...options })
    await running.deliver(flowOf(1970).contract, 1)
    for (const year of [1970, 1971]) {
      await using next = createBus({ ...options, storage: data.open(), handlers: [flowOf(year)] })
      expect(await checkWorkflows(next)).toMatchObject({ jobs: 1, conflicts: year - 1970 })
    }
  })
})

it('keeps small values when the steps of a job have no room left', async () => {
  await using service = await open('memory', async ({ step, sleep }) => {
    const pages = await Promise.all([0, 1, 2, 3, 4].map((n) => step(String(n), () => large.slice(2))))
    const isPaid = await step('paid', () => false)
    await sleep('replay', 1)
    return [isPaid, pages.map((page) => typeof page)]
  })
  const job = await service.start()
  await service.bus.advance(hour)
  expect(await job.status()).toEqual(succeeded([false, ['string', 'string', 'string', 'string', 'object']]))
})

it.each<[string, (url: string) => Promise<object>, string[]]>([
  [
    'axios',
    (url) => axios.post(url, {}, { headers: { authorization: secret }, proxy: false }),
    ['status', 'data'],
  ],
  [
    'axios with a login',
    (url) => axios.get(url, { auth: { username: 'u', password: secret }, proxy: false }),
    ['status', 'data'],
  ],
  [
    'got',
    (url) => got.post(url, { headers: { authorization: secret }, responseType: 'json' }),
    ['statusCode', 'body'],
  ],
])(
  'the response of %s has its status and data, and nothing of its request is stored',
  async (_, call, names) => {
    await using server = createServer((_request, response) => {
      response.writeHead(201, { 'content-type': 'application/json', connection: 'close' }).end('{"id":7}')
    }).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const url = `http://127.0.0.1:${String((server.address() as AddressInfo).port)}/`
    await using service = await open('memory', async ({ step }) => {
      const response = await step('charge', () => call(url))
      return names.map((name): unknown => Reflect.get(response, name))
    })
    const job = await service.start()
    expect(await job.status()).toEqual(succeeded([201, { id: 7 }]))
    const stored = JSON.stringify(await job.steps())
    for (const text of [secret, Buffer.from(`u:${secret}`).toString('base64'), url])
      expect(stored).not.toContain(text)
  },
)

describe.each(storageKinds)('a result that its schema refuses in %s', (kind) => {
  const chargeOf = (result: z.ZodType) => defineJob({ name: 'charge', version: 1, result })
  const [strict, mended] = [chargeOf(z.object({ id: z.string() })), chargeOf(z.object({ id: z.int() }))]

  it('leaves its job succeeded, and stops a parent before its catch, until the schema is mended', async () => {
    const order = defineJob<null, unknown>({ name: 'order', version: 1 })
    const effects: string[] = []
    const { warnings, logger } = logging()
    await using data = await testStorage(kind)
    const deploy = (charge: typeof strict) =>
      createTestBus({
        storage: data.open(),
        logger,
        handlers: [
          defineHandler({ contract: charge, handle: () => (effects.push('charge'), { id: 7 }) }),
          defineWorkflow({
            contract: order,
            handle: (_, { run, step }) =>
              run('charge', charge, null).then(
                ({ result }) => result,
                () => step('cancel', () => effects.push('cancel')),
              ),
          }),
        ],
      })
    const before = await deploy(strict)
    const { id } = await before.deliver(order, null)
    const status = await before.jobOf(strict, String((await before.sent(strict))[0]?.id)).status()
    expect(status.state).toBe('succeeded')
    expect(() => Reflect.get(status, 'result') as unknown).toThrow('correct the handler or the schema')
    expect(await before.jobOf(order, id).status()).toMatchObject(failed('RESULT_INVALID', 'at id'))
    expect(warnings).toContainEqual(expect.stringContaining('a result that cannot be read'))
    await before.stop()

    await using after = await deploy(mended)
    await after.storage.inbox.requeue({ contracts: ['order'] })
    await after.runUntilIdle()
    expect([await after.jobOf(order, id).status(), effects]).toEqual([succeeded({ id: 7 }), ['charge']])
  })

  it('does not fail a parent that never reads it', async () => {
    const order = defineJob<null, string>({ name: 'order', version: 1 })
    await using data = await testStorage(kind)
    const handlers = [
      defineHandler({ contract: strict, handle: () => ({ id: 7 }) }),
      defineWorkflow({
        contract: order,
        handle: async (_, { run }) => (await run('charge', strict, null)).state,
      }),
    ]
    await using bus = await createTestBus({ storage: data.open(), logger: logging().logger, handlers })
    const { id } = await bus.deliver(order, null)
    expect(await bus.jobOf(order, id).status()).toEqual(succeeded('succeeded'))
  })

  it('rolls a transactional handler back', async () => {
    const handler = defineTransactionalHandler({
      contract: strict,
      handle: (_, { send }) => send(note, 'booked').then(() => ({ id: 7 })),
    })
    await using service = await open(kind, () => Promise.resolve(), { handlers: [handler], sends: [note] })
    await service.bus.deliver(strict, null)
    expect(await service.bus.deadLetters()).toMatchObject([{ code: 'RESULT_INVALID', attempts: 1 }])
    expect(await service.bus.sent(note)).toEqual([])
  })
})

describe('a refused send', () => {
  const pay = defineJob<null, unknown>({ name: 'pay', version: 1 })
  const receipt = defineContract({ name: 'receipt', version: 1, schema: z.int() })
  type Sender = Pick<MessageBusContext, 'send'>
  const idempotency = { key: 'taken' }
  const sends: [string, (context: Sender) => Promise<unknown>][] = [
    ['PAYLOAD_INVALID', ({ send }) => send(receipt, 1.5)],
    ['ARGUMENT_INVALID', ({ send }) => send(receipt, 1, { orderingKey: '' })],
    ['IDEMPOTENCY_CONFLICT', ({ send }) => send(receipt, 2, { idempotency })],
  ]

  async function run(
    work: (context: Sender) => Promise<unknown>,
    inStep: boolean,
    classifier?: FailureClassifier,
  ) {
    let charges = 0
    const charge = (context: Sender) => (charges++, work(context))
    const common = { contract: pay, maxAttempts: 3 }
    const handler = inStep
      ? defineWorkflow({ ...common, handle: (_, { step }) => step('charge', charge) })
      : defineHandler({ ...common, handle: (_, context) => charge(context) })
    const handlers = [handler, defineHandler({ contract: receipt, handle: () => undefined })]
    await using bus = await createTestBus({
      handlers,
      logger: silentLogger,
      ...(classifier && { groups: { default: { classifier } } }),
    })
    await bus.send(receipt, 1, { idempotency })
    const { id } = await bus.deliver(pay, null)
    await bus.advance(hour)
    return [charges, await bus.jobOf(pay, id).status()]
  }

  it.each(sends)('with %s is final, in a handler and in a step', async (code, work) => {
    expect(await run(work, false)).toMatchObject([1, { failure: { category: 'VALIDATION', code } }])
    expect(await run(work, true)).toMatchObject([1, { failure: { code } }])
  })

  it('is retried if a classifier says so', async () => {
    const classifier: FailureClassifier = () => ({ category: 'UNKNOWN', code: 'AGAIN' })
    expect(await run(({ send }) => send(receipt, 1.5), false, classifier)).toMatchObject([
      3,
      { state: 'failed' },
    ])
  })
})
