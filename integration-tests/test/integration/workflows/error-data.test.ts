/* The data that the error in `catch` has, and what it lacks. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { inspect } from 'node:util'
import { ListQueuesCommand, SQSClient, SQSServiceException } from '@aws-sdk/client-sqs'
import { afterAll, describe, expect, it } from '@jest/globals'
import { checkWorkflows, createBus, defineWorkflow, isStepError } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineHandler, silentLogger as logger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { request } from '@octokit/request'
import axios, { AxiosError } from 'axios'
import got, { RequestError } from 'got'
import ky, { HTTPError } from 'ky'
import OpenAI from 'openai'
import Stripe from 'stripe'
import { z } from 'zod'
import { storageKind } from '../../../support/storages/tested-storages.ts'
import { child, hour, open, parent, succeeded, workflow } from '../../../support/storages/workflow-service.ts'

type Options = Parameters<typeof workflow>[1]
/* eslint-disable @typescript-eslint/no-explicit-any -- the errors have no common type */
type Decide = (error: any) => unknown

/** Lets a step fail, and decides in `catch`, in the first run and in a replay. */
async function run(fail: () => unknown, decide: Decide, options: Options = {}) {
  const answers: unknown[] = []
  await using service = await open(
    storageKind,
    workflow(async ({ step, sleep }) => {
      await step('charge', fail, { maxAttempts: 1 }).catch((error: unknown) => answers.push(decide(error)))
      await sleep('nap', 1000)
    }, options),
  )
  const job = await service.start()
  await service.bus.advance(hour)
  const [letter] = await service.bus.deadLetters()
  return { answers, letter, stored: JSON.stringify(await job.steps()) }
}

const failing = (fields: object) => () => Promise.reject(Object.assign(new Error('failed'), fields))
const twice = (answer: unknown) => ({ answers: [answer, answer], letter: undefined })
const log: Decide = (error) =>
  [
    inspect(error, { depth: 20 }),
    JSON.stringify(error),
    JSON.stringify(error, Object.getOwnPropertyNames(error)),
    { ...error },
  ].length
const refusalOf = (member: string) => ({
  answers: [],
  letter: { code: 'PAYLOAD_INVALID', error: expect.stringContaining(member) },
})

describe('the error of a real client', () => {
  const secret = 'TOPSECRET'
  let isDown = false
  const provider = createServer((incoming, response) => {
    if (isDown) incoming.socket.destroy()
    else
      response
        .writeHead(402, { 'content-type': 'application/json', connection: 'close', 'set-cookie': secret })
        .end(
          JSON.stringify({ __type: 'Declined', error: { type: 'card_error', code: 'paid', message: 'no' } }),
        )
  })
  const listening = once(provider.listen(0, '127.0.0.1'), 'listening')
  afterAll(() => provider[Symbol.asyncDispose]())
  const port = () => (provider.address() as AddressInfo).port
  const url = () => `http://127.0.0.1:${String(port())}`
  const headers = { authorization: `Bearer ${secret}` }
  const credentials = { accessKeyId: secret, secretAccessKey: secret, sessionToken: secret }

  describe.each<[string, () => Promise<unknown>, Options, Decide, unknown]>([
    [
      'axios',
      () =>
        axios.post(
          url(),
          { card: secret },
          { headers, params: { key: secret }, auth: { username: 'shop', password: secret }, proxy: false },
        ),
      { errors: { AxiosError } },
      (error) => axios.isAxiosError(error) && error instanceof AxiosError && error.response?.data.error.code,
      'paid',
    ],
    [
      'got',
      () => got.post(url(), { headers, json: { card: secret }, retry: { limit: 0 } }),
      { errors: { RequestError } },
      (error) => error.response.statusCode,
      402,
    ],
    [
      'ky',
      () => ky.post(url(), { headers, json: { card: secret }, retry: 0 }),
      { errors: { HTTPError } },
      (error) => error.response.status,
      402,
    ],
    [
      'Octokit',
      () => request('POST /', { baseUrl: url(), headers, card: secret }),
      {},
      (error) => error.response.data.error.code,
      'paid',
    ],
    [
      'Stripe',
      () =>
        new Stripe(`sk_test_${secret}`, {
          host: '127.0.0.1',
          port: port(),
          protocol: 'http',
          maxNetworkRetries: 0,
          telemetry: false,
        }).customers.list(),
      { errors: { StripeCardError: Stripe.errors.StripeCardError } },
      (error) => error instanceof Stripe.errors.StripeCardError && (error.raw as { code: string }).code,
      'paid',
    ],
    [
      'the AWS SDK',
      () =>
        new SQSClient({ endpoint: url(), region: 'eu-west-1', credentials, maxAttempts: 1 }).send(
          new ListQueuesCommand(),
        ),
      { errors: { SQSServiceException } },
      (error) => error instanceof SQSServiceException && [error.name, error.$metadata.httpStatusCode].join(),
      'Declined,402',
    ],
    [
      'OpenAI',
      () => new OpenAI({ baseURL: url(), apiKey: secret, maxRetries: 0 }).models.list(),
      { errors: { APIError: OpenAI.APIError } },
      (error) => error instanceof OpenAI.APIError && (error.error as { code: string }).code,
      'paid',
    ],
    [
      'fetch',
      async () => {
        throw new Error('failed', { cause: await fetch(`${url()}?key=${secret}`, { headers }) })
      },
      { errors: {} },
      (error) => error.cause.status,
      402,
    ],
  ])('%s', (_, call, options, decide, answer) => {
    it('has the data of the answer, can be logged, and no credential is stored', async () => {
      await listening
      isDown = false
      const { stored, ...end } = await run(call, (error) => log(error) && decide(error), options)
      expect(end).toEqual(twice(answer))
      for (const form of [secret, btoa(`shop:${secret}`)]) expect(stored).not.toContain(form)
    })

    it('stores no credential if the connection fails', async () => {
      await listening
      isDown = true
      const { stored, ...end } = await run(call, log, options)
      expect(end).toEqual(twice(4))
      expect(stored).not.toContain(secret)
    })
  })
})

it('keeps nested data with its types, the getters of its class, and the errors within it', async () => {
  class Declined extends Error {
    readonly #tries = 3
    get tries() {
      return this.#tries
    }
  }
  const details = { at: new Date(0), cents: 5n, tags: new Set(['a']), lines: [{ sku: 'x', note: null }] }
  const inner = Object.assign(new Declined('inner'), { details })
  const { answers } = await run(
    () => Promise.reject(new AggregateError([inner], 'all have failed')),
    ({ errors: [first] }) => [first instanceof Declined, first.tries, first.details],
    { errors: { Declined, AggregateError } },
  )
  expect(answers).toEqual(twice([true, 3, details]).answers)
})

describe('an omitted member', () => {
  class Item {
    path = 'email'
  }
  const circular: Record<string, unknown> = {}
  circular['self'] = circular
  const deep = Array.from({ length: 20 }).reduce<object>((next) => ({ next }), {})
  const bottomOf = (value: any): unknown => value.next && bottomOf(value.next)

  it.each<[string, object, Decide]>([
    ['error.config', { config: { url: '/' } }, (error) => error.config?.url],
    [
      'error.response.headers',
      { response: { status: 429, headers: {} } },
      (error) => error.response.headers.date,
    ],
    ['error.response.body', { response: new Response('no') }, (error) => error.response.body.locked],
    ['error.item', { item: new Item() }, (error) => error.item.path],
    ['error.errors.0.path', { errors: [new Item()] }, (error) => error.errors[0].path],
    [
      'error.errors.length',
      { errors: Array.from({ length: 2e5 }, () => 'bad') },
      (error) => error.errors.length,
    ],
    ['error.body', { body: 'x'.repeat(5e6) }, (error) => error.body],
    ['error.page', { page: '€'.repeat(2e6) }, (error) => error.page],
    [
      'error.details.key',
      { details: Object.defineProperty({}, 'key', { value: 'k' }) },
      (error) => error.details.key,
    ],
    ['error.data.self', { data: circular }, (error) => error.data.self.self],
    ['error.deep.next', { deep }, (error) => bottomOf(error.deep)],
  ])('does not disturb a logger, but ends a job that reads it: %s', async (member, fields, read) => {
    const { stored, ...logged } = await run(
      failing({ ...fields, reason: 'kept' }),
      (error) => log(error) && error.reason,
    )
    expect(logged).toEqual(twice('kept'))
    expect(stored.length).toBeLessThan(10_000)
    const swallowing: Decide = (error) => {
      try {
        return read(error)
      } catch {
        return 'shipped'
      }
    }
    const { letter } = await run(failing(fields), swallowing)
    expect(letter).toMatchObject(refusalOf(member).letter)
  })

  it('is what large errors get once they have used the room of one value', async () => {
    await using service = await open(storageKind, async ({ step }) => {
      const kept: boolean[] = []
      for (const name of 'abcdef')
        await step(name, failing({ page: 'x'.repeat(3e6) }), { maxAttempts: 1 }).catch((error: unknown) =>
          kept.push(Object.keys(error as Error).includes('page')),
        )
      return [kept, (await step('value', () => 'x'.repeat(3e6))).length]
    })
    const job = await service.start()
    await service.bus.advance(hour)
    expect(await job.status()).toEqual(succeeded([[true, false, false, false, false, false], 3e6]))
  })

  it('can be returned by a step, and is still not readable then', async () => {
    await using service = await open(storageKind, async ({ step }) => {
      const error: any = await step('a', failing({ 'the/data': { auth: {} } })).catch((one: unknown) => one)
      const auth = await step('b', () => error['the/data'].auth as { key: string })
      return auth.key
    })
    await service.start()
    await service.bus.advance(hour)
    expect(await service.bus.deadLetters()).toMatchObject([refusalOf('error.the_data.auth').letter])
  })

  it('stays omitted if a later step throws the copy again', async () => {
    await using service = await open(storageKind, async ({ step }) => {
      const first = await step(
        'a',
        failing({ code: 'DECLINED', request: {}, data: { auth: 'key', id: 7 } }),
      ).catch((error: unknown) => error as Error)
      const second: any = await step('b', () => Promise.reject(first)).catch((error: unknown) => error)
      return [
        second.code,
        second.data.id,
        Object.keys(second.data),
        Object.hasOwn(second.data as object, 'auth'),
      ]
    })
    const job = await service.start()
    await service.bus.advance(hour)
    expect(await job.status()).toEqual(succeeded(['DECLINED', 7, ['id'], true]))
  })
})

describe('a named error', () => {
  class Declined extends Error {}
  const byUrl = (error: any) => error.config.url === '/charge'

  it.each<[string, Options, object, number]>([
    ['errors', { errors: { Declined, charge: byUrl } }, {}, 2],
    ['finalErrors', { finalErrors: { Declined, charge: byUrl } }, {}, 1],
    ['finalErrors of the worker', {}, { worker: { finalErrors: { Declined, charge: byUrl } } }, 1],
  ])(
    'in %s is known by its class and its key in each run, and in a check',
    async (_, options, busOptions, attempts) => {
      const answers: unknown[] = []
      let runs = 0
      const handler = workflow(async ({ step, sleep }) => {
        await step(
          'charge',
          () => (runs++, Promise.reject(Object.assign(new Declined(), { config: { url: '/charge' } }))),
        ).catch((error: unknown) =>
          answers.push([
            error instanceof Declined,
            ...['Declined', 'charge', 'other'].map((key) => isStepError(error, key)),
          ]),
        )
        await sleep('nap', 2 * hour)
      }, options)
      await using service = await open(storageKind, handler, busOptions)
      await service.start()
      await service.bus.advance(hour)
      const checked = createBus({ ...busOptions, storage: service.bus.storage, handlers: [handler], logger })
      expect((await checkWorkflows(checked)).findings).toEqual([])
      await service.bus.advance(2 * hour)
      expect([runs, answers]).toEqual([attempts, Array(3).fill([true, true, true, false])])
    },
  )

  it('is refused as a class if its copy would fail instanceof, and works as a function', async () => {
    const { ZodError } = z
    const flow = () => Promise.resolve()
    const remedy = 'write ZodError: (error) => error instanceof ZodError'
    expect(() => workflow(flow, { errors: { ZodError } })).toThrow(remedy)
    expect(() => workflow(flow, { finalErrors: { ZodError } })).toThrow(remedy)
    const options = { storage: memoryStorage(), worker: { finalErrors: { ZodError } } }
    expect(() => createBus({ ...options, handlers: [workflow(flow)] })).toThrow(remedy)
    expect(() =>
      createBus({ ...options, handlers: [defineHandler({ contract: child, handle: () => 1 })] }),
    ).not.toThrow()
    const { answers } = await run(
      () => z.object({ email: z.email() }).parse({ email: 'none' }),
      (error) => isStepError(error, 'ZodError') && (error as any).issues[0].path,
      { finalErrors: { ZodError: (error) => error instanceof ZodError } },
    )
    expect(answers).toEqual([['email'], ['email']])
  })

  it.each<[Decide, object]>([
    [(error) => log(error) && isStepError(error, 'paid'), succeeded(true)],
    [
      (error) => error.response?.data.code,
      { state: 'failed', failure: { text: expect.stringContaining('error.response.data') } },
    ],
  ])('of a child reaches its parent by its key, but without its data (%#)', async (decide, status) => {
    await using bus = await createTestBus({
      logger,
      handlers: [
        defineWorkflow({ contract: parent, handle: (n, { run }) => run('pay', child, n).catch(decide) }),
        defineHandler({
          contract: child,
          finalErrors: { paid: (error: any) => error.response.data.code === 'paid' },
          handle: failing({ code: 'ERR_BAD_REQUEST', response: { status: 402, data: { code: 'paid' } } }),
        }),
      ],
    })
    const { id } = await bus.send(parent, 1)
    await bus.advance(1000)
    expect(await bus.jobOf(parent, id).status()).toMatchObject(status)
  })
})
/* eslint-enable */

it('keeps the message of a listed instance that is no error, as in a validation of Sequelize', async () => {
  class Item {
    message = 'email is invalid'
  }
  const messages = ({ errors }: { errors: Item[] }) => errors.map(({ message }) => message).join()
  expect(await run(failing({ errors: [new Item()] }), messages)).toMatchObject(twice('email is invalid'))
})
