import { describe, expect, it } from '@jest/globals'
import { APICallError } from 'ai'
import { isAxiosError } from 'axios'
import {
  catchInWorkflow,
  leaksOf,
  expectAnswerAsPlain,
  logOf,
  type Catch,
} from '../../support/caught-error.ts'
import { httpClients, secret } from '../../support/http-clients.ts'
import { errorOf, LocalServers } from '../../support/local-servers.ts'

type Client = keyof typeof httpClients

/** Its fields have the names under which clients keep a request. */
const fields = { options: ['is invalid'], config: { auth: 'is missing' }, title: ['is too long'] }
const body = { __type: 'Declined', error: { type: 'card_error', code: 'paid', message: 'no', fields } }
const page = `<h1>Declined</h1>${'<p>Try another card.</p>'.repeat(5000)}`

const conditions = {
  refusal: (on: LocalServers) => on.http(402, body, { 'set-cookie': secret }),
  'large page': (on: LocalServers) => on.http(402, page),
  'closed connection': (on: LocalServers) => on.cutting(),
}

async function failureOf(client: Client, condition: keyof typeof conditions): Promise<unknown> {
  await using servers = new LocalServers()
  const port = await conditions[condition](servers)
  return await errorOf(() => httpClients[client](port))
}

const logs = (...parts: unknown[]) => parts.map((part) => typeof logOf(part)).join()
const branchOfAxios: Catch = (error) =>
  error.response
    ? ['refused', logs(error.response.status, error.response.data, error.response.headers, error.config)]
    : error.request
      ? ['no answer', logs(error.request, error.config)]
      : 'not sent'

it.each<[Client, keyof typeof conditions, string, Catch]>([
  ['axios', 'refusal', 'tests for a response', branchOfAxios],
  ['axios', 'closed connection', 'tests for a request', branchOfAxios],
  ['axios', 'refusal', 'recognizes the library', (error) => isAxiosError(error) && error.response?.status],
  ['axios', 'refusal', 'reads the body', (error) => error.response.data],
  ['axios', 'large page', 'reads the body', (error) => error.response.data],
  [
    'got',
    'refusal',
    'reads the body',
    (error) => [error.response.statusCode, JSON.parse(error.response.body)],
  ],
  ['got', 'large page', 'reads the body', (error) => error.response.body],
  [
    'got',
    'refusal',
    'logs the request',
    (error) => logs(error.options, error.request, error.response.headers),
  ],
  ['got', 'closed connection', 'tests for a response', (error) => [error.code, Boolean(error.response)]],
  ['ky', 'refusal', 'reads the body', (error) => [error.response.status, error.response.ok, error.data]],
  ['ky', 'refusal', 'logs the request', (error) => logs(error.request, error.response.headers)],
  ['superagent', 'refusal', 'reads the body', (error) => [error.status, error.response.body]],
  ['superagent', 'large page', 'reads the body', (error) => error.response.text],
  ['undici', 'refusal', 'reads the body', (error) => [error.statusCode, error.body, logs(error.headers)]],
  ['fetch', 'refusal', 'reads the status', (error) => [error.cause.status, logs(error.cause.headers)]],
  ['fetch', 'closed connection', 'reads the cause', (error) => [error.name, error.cause.code]],
  ['Octokit', 'refusal', 'reads the body', (error) => [error.status, error.response.data]],
  ['Octokit', 'refusal', 'logs the request', (error) => logs(error.request, error.response.headers)],
  ['AWS SDK', 'refusal', 'reads the name', (error) => [error.name, error.$metadata.httpStatusCode]],
  ['AWS SDK', 'refusal', 'logs the response', (error) => logs(error.$response)],
  ['Stripe', 'refusal', 'reads the code', (error) => [error.type, error.code, error.raw.message]],
  ['Stripe', 'refusal', 'logs the headers', (error) => logs(error.headers, error.raw)],
  ['OpenAI', 'refusal', 'reads the body', (error) => [error.status, error.error, logs(error.headers)]],
  [
    'AI SDK',
    'refusal',
    'recognizes the library',
    (error) => APICallError.isInstance(error) && error.statusCode,
  ],
  [
    'AI SDK',
    'refusal',
    'reads the body',
    (error) => [error.responseBody, error.isRetryable, error.responseHeaders['content-type']],
  ],
  [
    'AI SDK',
    'refusal',
    'logs the request',
    (error) => logs(error.url, error.requestBodyValues, error.responseHeaders),
  ],
  ['SendGrid', 'refusal', 'reads the body', (error) => [error.code, error.response.body]],
])('for %s after a %s, a catch that %s decides as for the original', async (client, condition, _, decide) => {
  await expectAnswerAsPlain(await failureOf(client, condition), decide)
})

it.each<[Client, keyof typeof conditions, string, Catch]>([
  ['axios', 'refusal', 'recognizes the library', (error) => isAxiosError(error) && error.response?.status],
  ['axios', 'closed connection', 'tests for a request', branchOfAxios],
  ['got', 'refusal', 'reads the status', (error) => error.response?.statusCode],
  ['ky', 'refusal', 'reads the status', (error) => error.response?.status],
  ['AI SDK', 'refusal', 'recognizes the library', (error) => APICallError.isInstance(error)],
])(
  'for %s in a child after a %s, a catch that %s decides as for the original',
  async (client, condition, _, decide) => {
    await expectAnswerAsPlain(await failureOf(client, condition), decide, 'child')
  },
)

describe.each(Object.keys(httpClients) as Client[])('%s', (client) => {
  it.each(['refusal', 'closed connection'] as const)('leaves no credential after a %s', async (condition) => {
    const error = await failureOf(client, condition)
    expect(await leaksOf(error, secret)).toEqual([])
  })
})

it('a logger does not see the response that got hides', async () => {
  const error = await failureOf('got', 'large page')
  await expectAnswerAsPlain(error, (one) => logOf(one).includes('Try another card'))
})

it.each<[string, Catch]>([
  ['error.config', (error) => error.config?.url],
  ['error.response.headers', (error) => error.response.headers['content-type']],
  ['error.response.headers', (error) => Object.keys(error.response.headers)],
])('a catch that decides on the content of %s ends its job before the next step', async (member, decide) => {
  const { answers, failure } = await catchInWorkflow(await failureOf('axios', 'refusal'), decide)
  expect([answers, failure]).toEqual([[], expect.stringContaining(member)])
})
