import { describe, expect, it } from '@jest/globals'
import { createBus, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, reject, silentLogger, type EncryptionOptions } from '@litebus/core'
import { uuidV7, idOfSend } from '@litebus/core/internal'
import { bodyDigest } from '@litebus/core/adapter'
import { createOperations } from '@litebus/operations'
import { encryption, keys, rotated, secret } from '../../../support/payloads/keys.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const first = defineContract<string>({ name: 'first', version: 1 })
const next = defineContract<string>({ name: 'next', version: 1 })
const changes: [string, EncryptionOptions, EncryptionOptions][] = [
  ['an adoption', { keys }, encryption],
  ['a rotation', encryption, rotated],
  ['the rollback of an adoption', encryption, { keys }],
]

describe.each(storageKinds)('encrypted messages in %s', (kind) => {
  async function open() {
    const scope = new AsyncDisposableStack()
    const data = scope.use(await testStorage(kind))
    const start = async (options: Partial<BusOptions<unknown>>) => {
      const storage = data.open()
      const bus = scope.use(createBus({ storage, logger: silentLogger, sends: [first, next], ...options }))
      await bus.start()
      return bus
    }
    return Object.assign(scope, { start })
  }

  it.each(changes)('send a follow-up once across %s and a correction', async (_, before, after) => {
    await using service = await open()
    const sends: unknown[] = []
    const handler = defineHandler({
      contract: first,
      async handle(_text, context) {
        const { id, outcome } = await context.send(next, secret)
        const from = {
          messageId: context.messageId,
          handler: context.handler,
          sent: new Map<string, number>(),
        }
        const guess = idOfSend({ from, contractName: next.name, body: Buffer.from(JSON.stringify(secret)) })
        sends.push({ outcome, isGuessed: guess === id })
        return reject({ code: 'BAD' })
      },
    })
    const handlers = [handler, defineHandler({ contract: next, handle: () => undefined })]
    const old = await service.start({ handlers, encryption: before })
    const { id } = await old.send(first, '')
    await old.drain()
    await old.stop()
    const bus = await service.start({ handlers, encryption: after })
    const operations = createOperations({
      storage: bus.storage,
      encryption: after,
      principal: 'on-call',
      credentials: { application: ['app'] },
    })
    await operations.act({ action: 'correct', id, body: '"x"' }, { actor: 'on-call', reason: 'typo' })
    await bus.storage.inbox.requeue({ ids: [id] })
    await bus.drain()
    expect(sends).toEqual(
      ['sent', 'alreadySent'].map((outcome) => ({ outcome, isGuessed: before.currentKey === undefined })),
    )
  })

  it.each(changes.slice(0, 2))(
    'tell a repeat from a conflict after %s, and after retention',
    async (_, before, after) => {
      await using service = await open()
      const old = await service.start({
        encryption: before,
        handlers: [defineHandler({ contract: first, handle: () => undefined })],
      })
      const options = { messageId: uuidV7() }
      await old.send(first, secret, options)
      await old.drain()
      const bus = await service.start({ encryption: after })
      for (const payloads of [1, 0]) {
        expect(await bus.send(first, secret, options)).toMatchObject({ outcome: 'alreadySent' })
        await expect(bus.send(first, 'other', options)).rejects.toMatchObject({
          code: 'IDEMPOTENCY_CONFLICT',
        })
        expect(await bus.storage.inbox.runRetention({ retentionMs: 0 })).toMatchObject({ payloads })
      }
    },
  )

  it('do not show that payloads are equal, and are counted by key', async () => {
    await using service = await open()
    const bus = await service.start({ encryption: { ...encryption, currentKey: (tenant = 'k1') => tenant } })
    await (await service.start({})).send(first, secret)
    for (const tenantId of ['k1', 'k1', 'k2']) await bus.send(first, secret, { tenantId })
    await bus.schedule(first, secret, { key: 'later', afterMs: 3_600_000 })
    const { records } = await bus.storage.inbox.query({})
    expect(new Set(records.map(({ message }) => bodyDigest(message.body))).size).toBe(4)
    expect(await createOperations({ storage: bus.storage }).encryptionKeys()).toMatchObject([
      { unfinished: 1, timers: 0 },
      { keyId: 'k1', unfinished: 2, timers: 1 },
      { keyId: 'k2', unfinished: 1, timers: 0 },
    ])
  })
})
