/* One request of each HTTP client, without the client's own retries. Each carries `secret` as its credential, and in its data. */
import { createOpenAICompatible } from '@ai-sdk/openai-compatible'
import { SendMessageCommand, SQSClient } from '@aws-sdk/client-sqs'
import { request as octokit } from '@octokit/request'
import sendGrid from '@sendgrid/mail'
import { generateText } from 'ai'
import axios from 'axios'
import got from 'got'
import ky from 'ky'
import OpenAI from 'openai'
import Stripe from 'stripe'
import superagent from 'superagent'
import { Agent, interceptors, request as undici } from 'undici'
import { host, urlOf } from './local-servers.ts'

export const secret = ['TOP', 'SECRET'].join('')
const headers = { authorization: `Bearer ${secret}` }
const json = { card: secret }

type Call = (port: number, options?: { readonly signal: AbortSignal }) => Promise<unknown>

const calls = {
  async fetch(port, options) {
    const response = await fetch(`${urlOf(port)}?key=${secret}`, { headers, ...options })
    if (!response.ok) throw new Error('the provider has failed', { cause: response })
  },
  axios: (port, options) => axios.post(urlOf(port), json, { headers, proxy: false, ...options }),
  got: (port, options) => got.post(urlOf(port), { headers, json, retry: { limit: 0 }, ...options }),
  ky: (port, options) => ky.post(urlOf(port), { headers, json, retry: 0, ...options }),
  superagent: async (port) => await superagent.post(urlOf(port)).set(headers).send(json),
  async undici(port, options) {
    const agent = new Agent()
    const dispatcher = agent.compose(interceptors.responseError())
    await undici(urlOf(port), { headers, dispatcher, ...options }).finally(() => agent.destroy())
  },
  Octokit: (port, request) =>
    octokit('POST /', { baseUrl: urlOf(port), headers, ...json, request: { ...request } }),
  'AWS SDK': (port, options) =>
    new SQSClient({
      endpoint: urlOf(port),
      region: 'eu-west-1',
      credentials: { accessKeyId: secret, secretAccessKey: secret },
      maxAttempts: 1,
    }).send(new SendMessageCommand({ QueueUrl: urlOf(port), MessageBody: secret }), {
      ...(options && { abortSignal: options.signal }),
    }),
  Stripe: (port) =>
    new Stripe(`sk_test_${secret}`, {
      host,
      port,
      protocol: 'http',
      maxNetworkRetries: 0,
      telemetry: false,
    }).customers.create({ name: secret }),
  OpenAI: (port, options) =>
    new OpenAI({ baseURL: urlOf(port), apiKey: secret, maxRetries: 0 }).models.list(options),
  'AI SDK': (port, options) =>
    generateText({
      model: createOpenAICompatible({ name: 'local', baseURL: urlOf(port), apiKey: secret })('model'),
      prompt: secret,
      maxRetries: 0,
      ...(options && { abortSignal: options.signal }),
    }),
  SendGrid(port) {
    sendGrid.setApiKey(`SG.${secret}`)
    const { client } = sendGrid as unknown as {
      client: { setDefaultRequest(key: string, value: unknown): void }
    }
    client.setDefaultRequest('baseUrl', urlOf(port))
    client.setDefaultRequest('proxy', false)
    return sendGrid.send({ from: 'shop@example.org', to: 'ann@example.org', subject: 'hello', text: secret })
  },
} satisfies Record<string, Call>

export const httpClients: Readonly<Record<keyof typeof calls, Call>> = calls
