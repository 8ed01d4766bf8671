import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, expect, it } from '@jest/globals'
import axios from 'axios'
import got from 'got'
import OpenAI from 'openai'
import Stripe from 'stripe'
import { member, readsOf, refused } from '../../support/values/reads.ts'

const key = 'sk_test_hunter2'
const headers = { authorization: key }
const server = createServer((_, response) => {
  const ids = { 'request-id': 'req_1', 'x-request-id': 'req_1' }
  response.writeHead(200, { ...ids, 'content-type': 'application/json', connection: 'close' })
  response.end('{"id":"pi_1","object":"list","data":[{"id":"a"}],"has_more":false}')
})
const port = () => (server.address() as AddressInfo).port
const url = () => `http://127.0.0.1:${String(port())}/`
const stripe = () => new Stripe(key, { host: '127.0.0.1', port: port(), protocol: 'http', telemetry: false })
const openAi = () => new OpenAI({ apiKey: key, baseURL: url() })

beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'))
afterAll(() => server[Symbol.asyncDispose]())

it.each([
  ...readsOf('axios', () => axios.get<object>(url(), { headers, proxy: false }), [
    ['its status and data', ({ status, data }) => [status, data]],
    ['a header', (response) => response.headers['request-id'] as unknown],
    ['a header that it lacks', (response) => response.headers['retry-after'] as unknown],
    ['its request', ({ config }) => config.url, refused],
  ]),
  ...readsOf(
    'axios with bytes',
    () => axios.get<Buffer>(url(), { responseType: 'arraybuffer', proxy: false }),
    [['its data', ({ data }) => data.toString()]],
  ),
  ...readsOf('got', () => got(url(), { headers, responseType: 'json' }), [
    ['its status and body', ({ statusCode, ok, body }) => [statusCode, ok, body]],
    ['a member that it lacks', (response) => member(response, 'data')],
    ['its headers', (response) => response.headers['request-id'], refused],
  ]),
  ...readsOf(
    'got in a hidden member',
    async () => Object.defineProperty({}, 'raw', { value: await got(url(), { headers }) }),
    [['its status', (value) => member(member(value, 'raw') as object, 'statusCode')]],
  ),
  ...readsOf('fetch', () => fetch(url(), { headers }), [
    ['a member that it lacks', (response) => member(response, 'data')],
    ['its status', ({ status }) => status, refused],
  ]),
  ...readsOf('a payment of Stripe', () => stripe().paymentIntents.create({ amount: 500, currency: 'eur' }), [
    ['its fields', (payment) => [payment.id, payment.description, Object.keys(payment)]],
    ['its request id', ({ lastResponse }) => [lastResponse.requestId, lastResponse.statusCode]],
    ['the headers of its response', ({ lastResponse }) => lastResponse.headers['request-id']],
  ]),
  ...readsOf('a completion of OpenAI', () => openAi().chat.completions.create({ model: 'm', messages: [] }), [
    ['its fields', (completion) => [completion.id, Object.keys(completion)]],
    ['its request id', (completion) => completion._request_id],
  ]),
  ...readsOf('a page of OpenAI', () => openAi().models.list(), [
    ['its items', ({ data }) => data],
    ['a method', (page) => page.hasNextPage(), refused],
  ]),
])('a workflow reads the response of %s, and no key is stored', async (_, run) => {
  const { found, expected, stored } = await run()
  expect(found).toEqual(expected)
  expect(stored).not.toContain(key)
})
