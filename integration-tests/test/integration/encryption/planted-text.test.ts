import { inspect } from 'node:util'
import { expect, it } from '@jest/globals'
import { jobOf, reportProgress, scheduleRecurring, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, failureOf, reject } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { openInstallation } from '../../../support/operations/installation.ts'
import { columnsContaining, containsText } from '../../../support/payloads/byte-search.ts'
import { encryption, secret } from '../../../support/payloads/keys.ts'
import { until } from '../../../support/services/eventually.ts'

const placed = defineContract<string>({ name: 'placed', version: 1, stream: 'orders' })
const failing = defineContract<string>({ name: 'failing', version: 1 })
const echo = defineJob<string, string>({ name: 'echo', version: 1 })

/** Passes the secret through all features, and returns where it can be found. */
async function placesOfSecret(options: Pick<BusOptions<unknown>, 'encryption'>): Promise<string[]> {
  using broker = memoryBroker()
  await using service = await openInstallation()
  const [lines, published, reactions]: [unknown[], unknown[], unknown[]] = [[], [], []]
  const log = (...line: unknown[]): void => void lines.push(line)
  const bus = await service.start({
    ...options,
    transport: memoryTransport({ broker }),
    logger: { debug: log, info: log, warn: log, error: log },
    ingress: {
      authorizeDelivery: ({ body, ...rest }) =>
        rest.messageId === 'foreign' || published.push(rest, Buffer.from(body).toString()) > 0,
    },
    publishes: [placed],
    handlers: [
      defineHandler({
        contract: placed,
        group: 'mail',
        handle: async (text, context) => {
          await context.schedule(failing, text, { key: 'now', afterMs: 0 })
        },
      }),
      defineHandler({
        contract: failing,
        handle(text, { attempt }) {
          if (attempt === 1) throw new Error(`cannot reach ${text}`)
          return reject({ code: 'BOUNCED', reason: `${text} bounces` })
        },
        backoff: { initialDelayMs: 1 },
      }),
      defineHandler({
        contract: failureOf(failing),
        handle: ({ message, failure }) => void reactions.push([message, failure.text]),
      }),
      defineHandler({
        contract: echo,
        backoff: { initialDelayMs: 3_600_000, maxDelayMs: 3_600_000 },
        async handle(text, context) {
          if (text !== 'later') return text
          reportProgress(context, secret)
          await until(async () => 'progress' in (await jobOf(bus, echo, context.messageId).status()))
          throw new Error(`not yet for ${secret}`)
        },
      }),
    ],
  })
  await bus.publish(placed, secret)
  await scheduleRecurring(bus, failing, secret, { key: 'daily', missed: 'once', everyMs: 86_400_000 })
  broker.put('billing.from.orders', {
    messageId: 'foreign',
    headers: {},
    body: Buffer.from(secret),
  })
  const send = async (text: string) => jobOf(bus, echo, (await bus.send(echo, text)).id)
  const [done, waiting] = [await send(secret), await send('later')]
  expect(await done.wait({ timeoutMs: 60_000 })).toEqual({ state: 'succeeded', result: secret })
  await until(() => reactions.length === 1)

  const operations = createOperations({
    ...options,
    storage: bus.storage,
    credentials: { application: ['app'] },
  })
  const { items } = await operations.messages({ state: 'parked', contract: 'failing' })
  const id = String(items[0]?.message.id)
  await operations.act(
    { action: 'correct', id, body: `"to ${secret}"` },
    { actor: 'on-call', reason: 'typo' },
  )
  await bus.storage.inbox.requeue({ ids: [id] })
  await until(() => reactions.length === 2)
  await bus.drain()
  expect(reactions).toEqual([secret, `to ${secret}`].map((text) => [text, `${text} bounces`]))
  expect(await waiting.status()).toEqual({ state: 'waiting', progress: secret })
  expect(await operations.counts('contract', { state: 'parked' })).toHaveLength(2)
  expect((await operations.encryptionKeys()).map(({ keyId }) => keyId)).toEqual([
    options.encryption?.currentKey,
  ])
  await bus.stop()
  const others = Object.entries({ broker: published, logs: lines }).filter(([, all]) =>
    all.some((one) => containsText(inspect(one, { depth: null }), secret)),
  )
  return [...(await columnsContaining(service.url, secret)), ...others.map(([name]) => name)]
}

it('finds a planted text without encryption', async () => {
  expect(await placesOfSecret({})).toEqual([
    'inbox_dead.failures',
    'inbox_done.result',
    'inbox_failure.failures',
    'inbox_message.body',
    'inbox_message.original_body',
    'inbox_queue.failures',
    'inbox_queue.progress',
    'outbox_message.body',
    'timer.body',
    'broker',
  ])
})

it('finds it nowhere with encryption', async () => {
  expect(await placesOfSecret({ encryption })).toEqual([])
})
