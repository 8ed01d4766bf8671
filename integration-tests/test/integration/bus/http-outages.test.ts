import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { ListQueuesCommand, SQSClient } from '@aws-sdk/client-sqs'
import { afterAll, describe, expect, it } from '@jest/globals'
import { classifyHttpOutage } from '@litebus/core'
import { request } from '@octokit/request'
import axios from 'axios'
import got from 'got'
import ky from 'ky'
import OpenAI from 'openai'
import Stripe from 'stripe'

/** What the provider answers. */
let answer:
  { readonly status: number; readonly body: string; readonly headers?: object } | 'nothing' | 'half' | 'never'
const provider = createServer((incoming, response) => {
  if (answer === 'never') return
  if (answer === 'nothing') incoming.socket.destroy()
  else if (answer === 'half')
    response.writeHead(200, { 'content-length': 100 }).write('{', () => incoming.socket.end())
  else response.writeHead(answer.status, { connection: 'close', ...answer.headers }).end(answer.body)
})
await once(provider.listen(0, '127.0.0.1'), 'listening')
afterAll(() => provider[Symbol.asyncDispose]())
const { port } = provider.address() as AddressInfo
const url = `http://127.0.0.1:${String(port)}`
const json = '{"error":{"type":"api_error","message":"down"}}'

const sqs = new SQSClient({
  endpoint: url,
  region: 'eu-west-1',
  credentials: { accessKeyId: 'dummy', secretAccessKey: 'dummy' },
  maxAttempts: 1,
})
const stripe = new Stripe('sk_test_dummy', {
  host: '127.0.0.1',
  port,
  protocol: 'http',
  maxNetworkRetries: 0,
  telemetry: false,
})
const openAi = new OpenAI({ baseURL: url, apiKey: 'dummy', maxRetries: 0 })
const clients = {
  async fetch() {
    const response = await fetch(url)
    await response.text()
    if (!response.ok) throw new Error('failed', { cause: response })
  },
  axios: () => axios.get(url, { proxy: false }),
  got: () => got(url, { retry: { limit: 0 } }),
  ky: () => ky(url, { retry: 0 }),
  Octokit: () => request('GET /', { baseUrl: url }),
  'the AWS SDK': () => sqs.send(new ListQueuesCommand()),
  Stripe: () => stripe.customers.list(),
  OpenAI: () => openAi.models.list(),
}

describe.each(Object.entries(clients))('an error of %s', (name, call) => {
  async function errorAfter(given: typeof answer): Promise<unknown> {
    answer = given
    const [result] = await Promise.allSettled([call()])
    if (result.status === 'fulfilled') throw new Error('expected the request to fail')
    return result.reason
  }

  it.each([408, 429, 502, 503, 504, 522, 529])(
    'is an outage with the status %i, also as a cause',
    async (status) => {
      const error = await errorAfter({ status, body: json })
      const outage = { category: 'DEPENDENCY', code: `HTTP_${String(status)}` }
      expect(classifyHttpOutage(error)).toEqual(outage)
      expect(classifyHttpOutage(new Error('wrapped', { cause: error }))).toEqual(outage)
    },
  )

  it.each([400, 401, 403, 404, 409, 500, 501, 505])('is none with the status %i', async (status) => {
    expect(classifyHttpOutage(await errorAfter({ status, body: json }))).toBeUndefined()
  })

  if (!['Stripe', 'the AWS SDK', 'OpenAI'].includes(name))
    it.each([
      ['the primary limit', true, { 'x-ratelimit-remaining': '0' }, 'API rate limit exceeded'],
      ['a secondary limit', true, { 'retry-after': '60', 'x-github-request-id': 'A' }, 'Slow down'],
      // A `Response` does not show its body.
      [
        'a secondary limit without a header',
        !['fetch', 'ky'].includes(name),
        {},
        'You have exceeded a secondary rate limit.',
      ],
      [
        'a missing permission',
        false,
        { 'x-ratelimit-remaining': '4999', 'x-github-request-id': 'A' },
        'Forbidden',
      ],
      ['another provider', false, { 'retry-after': '60' }, 'Forbidden'],
    ])('is judged by the marks of a 403: %s', async (_, isOutage, marks, message) => {
      const headers = { 'content-type': 'application/json', ...marks }
      const error = await errorAfter({ status: 403, body: JSON.stringify({ message }), headers })
      expect(classifyHttpOutage(error)).toEqual(
        isOutage ? { category: 'DEPENDENCY', code: 'HTTP_THROTTLED' } : undefined,
      )
    })

  if (name === 'the AWS SDK')
    it.each([
      ['ThrottlingException', 400, 'HTTP_THROTTLED'],
      ['ProvisionedThroughputExceededException', 400, 'HTTP_THROTTLED'],
      ['RequestThrottled', 403, 'HTTP_THROTTLED'],
      ['SlowDown', 503, 'HTTP_503'],
      ['ValidationException', 400, undefined],
      ['AccessDeniedException', 403, undefined],
    ])('is judged by its name: %s', async (type, status, code) => {
      const error = await errorAfter({ status, body: JSON.stringify({ __type: type }) })
      expect(classifyHttpOutage(error)?.code).toBe(code)
    })

  it('is an outage with the error page of a gateway', async () => {
    const error = await errorAfter({ status: 503, body: '<h1>Service Unavailable</h1>' })
    expect(classifyHttpOutage(error)).toEqual({
      category: 'DEPENDENCY',
      code: name === 'Stripe' ? 'STRIPE_UNAVAILABLE' : 'HTTP_503',
    })
  })
})

// Under Jest, the AWS SDK takes an error of Node for one of another realm, and replaces it with an error that has no code.
it.each(Object.entries(clients).filter(([name]) => name !== 'the AWS SDK'))(
  'an error of %s is an outage if the connection closes without an answer',
  async (_, call) => {
    answer = 'nothing'
    expect(await call().then(() => undefined, classifyHttpOutage)).toMatchObject({ category: 'DEPENDENCY' })
  },
)

it.each(['fetch', 'axios', 'got', 'Stripe'] as const)(
  'an error of %s is an outage if the connection closes within the answer',
  async (name) => {
    answer = 'half'
    expect(await clients[name]().then(() => undefined, classifyHttpOutage)).toMatchObject({
      category: 'DEPENDENCY',
    })
  },
)

it.each([
  ['fetch', () => fetch(url, { signal: AbortSignal.timeout(20) })],
  ['axios', () => axios.get(url, { proxy: false, timeout: 20 })],
  ['axios with a signal', () => axios.get(url, { proxy: false, signal: AbortSignal.timeout(20) })],
  ['got', () => got(url, { retry: { limit: 0 }, timeout: { request: 20 } })],
  ['ky', () => ky(url, { retry: 0, timeout: 20 })],
  ['OpenAI', () => openAi.models.list({ timeout: 20 })],
])('a timeout of %s is an outage, also as a cause', async (_, call) => {
  answer = 'never'
  const error: unknown = await call().catch((thrown: unknown) => thrown)
  for (const thrown of [error, new Error('wrapped', { cause: error })])
    expect(['TIMEOUT', 'DEPENDENCY']).toContain(classifyHttpOutage(thrown)?.category)
})

it('a request that the application has aborted is no outage', async () => {
  const signal = AbortSignal.abort()
  for (const aborted of [() => fetch(url, { signal }), () => axios.get(url, { proxy: false, signal })])
    expect(await aborted().then(() => 'answered', classifyHttpOutage)).toBeUndefined()
})

// Deno 2.9.6 has thrown these texts for requests to a local server.
it.each([
  [
    'error sending request for url (http://127.0.0.1:45289/): client error (Connect): tcp connect error: Connection refused (os error 111)',
    'FETCH_FAILED',
  ],
  [
    'error sending request from 127.0.0.1:42040 for http://127.0.0.1:46495/ (127.0.0.1:46495): client error (SendRequest): connection closed before message completed',
    'FETCH_FAILED',
  ],
  ['error reading a body from connection', 'HTTP_ANSWER_INCOMPLETE'],
  [
    'error sending request for url (https://127.0.0.1:38321/): client error (Connect): received corrupt message of type InvalidContentType',
    undefined,
  ],
])('classifies this failure of fetch on Deno: %s', (text, code) => {
  expect(classifyHttpOutage(new TypeError('fetch failed', { cause: new Error(text) }))?.code).toBe(code)
})

it.each([
  ['error sending request to the CRM', 400, undefined],
  ['error sending request to the CRM', 500, undefined],
  ['error sending request to the CRM', 200, undefined],
  ['error sending request to the CRM', 429, 'HTTP_429'],
  ['error reading a body from connection', 400, undefined],
  ['error reading a body from connection', 503, 'HTTP_503'],
  ['error reading a body from connection', 200, 'HTTP_ANSWER_INCOMPLETE'],
])('a status at or below the text "%s" decides first: %i', (text, status, code) => {
  const below = new Error(text, { cause: new Error('refused', { cause: new Response(null, { status }) }) })
  const at = Object.assign(new Error(text), { status })
  expect([below, at].map((error) => classifyHttpOutage(error)?.code)).toEqual([code, code])
})

it.each([
  ['error sending request for url (http://127.0.0.1:45289/)', 'FETCH_FAILED'],
  ['error reading a body from connection', 'HTTP_ANSWER_INCOMPLETE'],
])('the status with which an application wraps "%s" does not hide the outage', (text, code) => {
  const wrapper = Object.assign(new Error('failed', { cause: new TypeError(text) }), { status: 500 })
  expect(classifyHttpOutage(wrapper)?.code).toBe(code)
})

it('the status that Octokit makes up for a failed fetch on Deno is no answer', async () => {
  const fetch = () => Promise.reject(new TypeError('error sending request for url (http://127.0.0.1:45289/)'))
  const error: unknown = await request('GET /', { baseUrl: url, request: { fetch } }).catch(
    (thrown: unknown) => thrown,
  )
  expect(error).toMatchObject({ status: 500 })
  expect(classifyHttpOutage(error)?.code).toBe('FETCH_FAILED')
})

it('a loop of redirects is no outage, although its error has no code', async () => {
  answer = { status: 302, body: '', headers: { location: '/' } }
  expect(await fetch(url).then(() => 'answered', classifyHttpOutage)).toBeUndefined()
})

it('ends at a circular cause, and ignores values that are no errors', () => {
  const circular = new Error('circular')
  circular.cause = circular
  for (const value of [circular, undefined, null, 503, '503', { status: '503', response: null }])
    expect(classifyHttpOutage(value)).toBeUndefined()
})

it.each([
  [{ errors: [{ reason: 'userRateLimitExceeded' }] }, 'HTTP_THROTTLED'],
  [{ details: [{ reason: 'RATE_LIMIT_EXCEEDED' }] }, 'HTTP_THROTTLED'],
  [{ errors: [{ reason: 'insufficientPermissions' }] }, undefined],
])('a 403 of Google is judged by its reason: %j', async (error, code) => {
  answer = { status: 403, body: JSON.stringify({ error }) }
  expect((await clients.axios().then(() => undefined, classifyHttpOutage))?.code).toBe(code)
})

it.each([
  [{ code: 'slack_webapi_rate_limited_error' }, 'DEPENDENCY'],
  [{ retryAfter: 30 }, 'DEPENDENCY'],
  [{ name: 'SequelizeConnectionError' }, 'DEPENDENCY'],
  [{ code: 'REQUEST_TIMED_OUT' }, 'TIMEOUT'],
  [{ name: 'APITimeoutError' }, 'TIMEOUT'],
  [{ name: 'RuntimeOutOfMemory', code: 'REALTIME_OUTPUT' }, undefined],
  [{ code: 'SEPARATE_LIMIT' }, undefined],
  [{ code: 'card_decline_rate_limit_exceeded', statusCode: 402 }, undefined],
  [{ code: 'invalid_timeout', status: 400 }, undefined],
  [{ message: 'the rate limit of this plan is no timeout' }, undefined],
])('the name and code of an error can say outage, but not its text: %j', (fields, category) => {
  expect(classifyHttpOutage(Object.assign(new Error('failed'), fields))?.category).toBe(category)
})
