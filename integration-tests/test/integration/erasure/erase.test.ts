import { inspect } from 'node:util'
import { describe, expect, it } from '@jest/globals'
import { jobOf, scheduleRecurring } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, failureOf, reject } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { createOperations, type Erasure } from '@litebus/operations'
import { readSaga } from '@litebus/saga'
import { by } from '../../../support/operations/in-memory.ts'
import { encryption, secret } from '../../../support/payloads/keys.ts'
import { journalSaga, noted, opened, work } from '../../../support/sagas/journal-saga.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const mail = defineContract<string>({ name: 'mail', version: 1 })
const hop = defineContract<number>({ name: 'hop', version: 1 })
const saga = journalSaga()
const hour = 3_600_000

describe.each(storageKinds)('an erasure in %s', (kind) => {
  async function open(options = {}) {
    const seen: string[] = []
    const bus = await createTestBus({
      ...options,
      sagas: [saga],
      handlers: [
        defineHandler({
          contract: mail,
          group: 'mail',
          handle: (text) =>
            text === secret ? reject({ code: 'BAD', reason: `no ${text}` }) : void seen.push(text),
        }),
        defineHandler({
          contract: hop,
          async handle(left, context) {
            if (left > 0) {
              await context.send(hop, left - 1)
              return
            }
            await context.schedule(mail, 'reminder', { key: context.messageId, afterMs: 48 * hour })
            await context.send(opened, { id: context.messageId, text: 'start' })
          },
        }),
        defineHandler({ contract: failureOf(mail), handle: () => undefined }),
        defineHandler({
          contract: work,
          backoff: { initialDelayMs: hour, maxDelayMs: hour },
          handle: (text) => (text === 'slow' ? Promise.reject(new Error('later')) : text.length),
        }),
      ],
      ...(await testStorage(kind)).forTestBus(),
    })
    const operations = createOperations({
      storage: bus.storage,
      principal: 'on-call',
      credentials: { application: ['app'] },
    })
    async function erase(erasure: Erasure) {
      await bus.runUntilIdle()
      // The test bus records its sends there.
      await bus.storage.outbox.purge({ states: ['awaiting'] })
      const preview = await operations.previewErasure(erasure)
      const result = await operations.erase(erasure, by)
      expect(result.erased).toEqual(preview.erased)
      await bus.runUntilIdle()
      return result
    }
    return Object.assign(bus, { seen, operations, erase })
  }

  it.each([{ tenant: 'a' }, { orderingKey: 'k"ü' }, { correlationId: 'c"ü' }])(
    'by %j frees the key, and cancels only if asked',
    async (selection) => {
      await using bus = await open()
      const address = { tenantId: 'a', orderingKey: 'k"ü', correlationId: 'c"ü', headers: { to: secret } }
      const requests = [{ messageId: uuidV7() }, { idempotency: { key: 'once' } }]
      const send = () => Promise.all(requests.map((once) => bus.send(mail, 'first', { ...address, ...once })))
      await send()
      const job = jobOf(bus, work, (await bus.send(work, secret, address)).id)
      await bus.send(mail, 'other', { tenantId: 'b', orderingKey: 'k', headers: { note: 'c"ü' } })
      await bus.runUntilIdle()
      for (const text of [secret, 'behind']) await bus.send(mail, text, address)
      const slow = jobOf(bus, work, (await bus.send(work, 'slow', address)).id)
      await bus.schedule(mail, secret, { ...address, key: 'timer', afterMs: hour })
      await scheduleRecurring(bus, mail, secret, {
        ...address,
        key: 'series',
        missed: 'once',
        everyMs: 24 * hour,
      })
      await bus.schedule(mail, 'other', { key: 'other', afterMs: hour })

      expect(await bus.erase(selection)).toEqual({
        erased: { finishedMessages: 4, deadLetters: 1 },
        remaining: { unfinishedMessages: 2, timers: 2 },
        isComplete: false,
      })
      expect(await bus.erase({ ...selection, cancelUnfinished: true })).toEqual({
        erased: { finishedMessages: 1, unfinishedMessages: 1, timers: 2 },
        remaining: {},
        isComplete: true,
      })
      await send()
      const { records } = await bus.storage.inbox.query({})
      expect(
        await bus.storage.inbox.requeue({ ids: records.map(({ message }) => message.id) }),
      ).toMatchObject({ requeued: 0 })
      await bus.runUntilIdle()
      expect(bus.seen.sort()).toEqual(['behind', 'first', 'first', 'other'])
      expect(records.map(({ message }) => Buffer.from(message.body)).join('')).toBe('"other"')
      expect(inspect([records, await bus.operations.pastFailures('inbox')], { depth: null })).not.toContain(
        secret,
      )
      expect([await job.status(), await slow.status()]).toEqual([
        { state: 'noResult' },
        { state: 'cancelled' },
      ])
      expect((await bus.operations.timers()).items).toMatchObject([{ key: 'other' }])
      const batches = await bus.storage.operations.work.actions(undefined, { limit: 100 })
      expect(batches.map(({ item }) => item)).toMatchObject(
        [2, 0, 5, 0].map((length) => ({
          ...by,
          action: 'erase',
          messageIds: Array.from({ length }, () => expect.any(String)),
        })),
      )
    },
  )

  it('reports follow-ups, timers and sagas, and still finds them after their cause is erased', async () => {
    await using bus = await open()
    const [selection, correlationId] = [{ orderingKey: 'k' }, 'shared import']
    const { id } = await bus.send(hop, 2, { ...selection, correlationId })
    await bus.send(hop, 2, { orderingKey: 'other', correlationId })
    await bus.send(mail, 'unrelated', { headers: { causationId: id, sourceId: id, topic: 'k' } })
    await scheduleRecurring(bus, mail, 'tick', { key: 'k', missed: 'once', everyMs: hour })
    await bus.advance(hour)
    const remaining = { finishedMessages: 4, timers: 2, unfinishedSagas: 1 }
    expect(await bus.erase({ ...selection, cancelUnfinished: true })).toEqual({
      erased: { finishedMessages: 1 },
      remaining,
      followUps: remaining,
      isComplete: false,
    })
    expect((await bus.erase({ ...selection, tenant: 'other', followUps: true })).erased).toEqual({})
    expect((await bus.erase({ ...selection, followUps: true })).erased).toEqual({ finishedMessages: 4 })
    expect(await bus.erase({ ...selection, followUps: true, cancelUnfinished: true })).toEqual({
      erased: { timers: 2, unfinishedSagas: 1 },
      remaining: {},
      isComplete: true,
    })
    expect((await bus.operations.auditTrail()).items).toMatchObject([0, 4, 0, 1].map((count) => ({ count })))
  })

  it('erases the sagas that a key has started or that keep its message, and names those that it has changed', async () => {
    await using bus = await open()
    const own = { orderingKey: 'k', correlationId: 'request' }
    await bus.send(opened, { id: 'long', text: secret }, own)
    for (let n = 0; n < 20; n++) await bus.send(noted, { id: 'long', text: '' })
    for (const options of [{}, own]) await bus.send(noted, { id: 'early', text: secret }, options)
    await bus.send(noted, { id: 'shared', text: 'added' }, own)
    await bus.send(opened, { id: 'shared', text: 'stays' }, { headers: { a: '', sourceKey: 'k' } })
    expect(await bus.erase({ orderingKey: 'k' })).toMatchObject({ isComplete: false })
    expect(await bus.erase({ orderingKey: 'k', followUps: true, cancelUnfinished: true })).toMatchObject({
      erased: { finishedMessages: 4, unfinishedSagas: 2 },
      warnings: [expect.stringMatching(/: journal "shared"\.$/u)],
    })
    expect((await readSaga(bus, saga, 'shared'))?.state).toEqual(['stays', 'added'])
  })

  it('is not complete if the trail is too long to search', async () => {
    await using bus = await open()
    Object.assign(bus.storage.operations.work, { trailOf: () => Promise.resolve(undefined) })
    expect(await bus.erase({ orderingKey: 'k' })).toMatchObject({ isComplete: false })
  })

  it('selects by id, and by encryption key', async () => {
    await using bus = await open({ encryption })
    const { id } = await bus.send(hop, 0)
    await bus.send(noted, { id: 'early', text: secret })
    await bus.runUntilIdle()
    const listed = async (encryptionKey: string) =>
      [
        await bus.operations.messages({ encryptionKey, state: 'succeeded' }),
        await bus.operations.timers({ encryptionKey }),
        await bus.operations.sagas({ encryptionKey }),
      ].map(({ items }) => items.length)
    expect([await listed('k1'), await listed('k2')]).toEqual([
      [3, 2, 2],
      [0, 0, 0],
    ])
    expect((await bus.erase({ ids: [id], cancelUnfinished: true })).erased).toEqual({ finishedMessages: 1 })
    expect((await bus.erase({ encryptionKey: 'k2', cancelUnfinished: true })).erased).toEqual({})
    expect(await bus.erase({ encryptionKey: 'k1', cancelUnfinished: true })).toMatchObject({
      isComplete: true,
    })
    expect(await listed('k1')).toEqual([0, 0, 0])
  })

  it('finds a chain by the id of its first message, and the digests that retention has left', async () => {
    await using bus = await open()
    const [messageId, first] = [uuidV7(), uuidV7()]
    await bus.send(mail, 'old', { messageId })
    await bus.runUntilIdle()
    await bus.storage.inbox.runRetention({ retentionMs: 0, dedupRetentionMs: hour })
    await expect(bus.send(mail, 'guess', { messageId })).rejects.toMatchObject({
      code: 'IDEMPOTENCY_CONFLICT',
    })
    await bus.send(mail, secret, { messageId: first })
    expect((await bus.erase({ tenant: 'other' })).erased).toEqual({})
    expect((await bus.erase({ correlationId: first })).erased).toEqual({
      deadLetters: 1,
      finishedMessages: 1,
      remnants: 1,
    })
    expect(await bus.send(mail, 'guess', { messageId })).toEqual(await bus.send(mail, 'old', { messageId }))
    expect((await bus.erase({ correlationId: first })).erased).toEqual({})
  })

  it('ends sagas and drops kept messages, without the encryption key', async () => {
    await using bus = await open({ encryption })
    const chain = { correlationId: 'c' }
    await bus.send(opened, { id: 'done', text: secret, does: 'complete' }, chain)
    await bus.send(opened, { id: 'runs', text: 'slow', does: 'sendJob', timeoutMs: hour }, chain)
    await bus.send(opened, { id: 'other', text: 'stays' })
    for (const options of [{}, chain]) await bus.send(noted, { id: 'early', text: secret }, options)
    expect(await bus.erase(chain)).toMatchObject({
      erased: { finishedSagas: 1 },
      remaining: { unfinishedSagas: 2, unfinishedMessages: 1 },
    })
    expect(await bus.erase({ ...chain, cancelUnfinished: true })).toMatchObject({ isComplete: true })
    const ids = ['done', 'runs', 'early', 'other']
    for (const id of ids) await bus.deliver(opened, { id, text: 'again' })
    expect(await Promise.all(ids.map(async (id) => (await readSaga(bus, saga, id))?.state))).toEqual([
      undefined,
      undefined,
      ['again'],
      ['stays'],
    ])
    expect((await bus.operations.timers()).items).toEqual([])
    expect((await bus.deadLetters()).map(({ code }) => code).sort()).toEqual([
      'SAGA_ALREADY_STARTED',
      'SAGA_ENDED',
      'SAGA_ENDED',
    ])
  })

  it('reports a cancelled job to a saga that continues', async () => {
    await using bus = await open()
    await bus.send(opened, { id: '7', text: 'start' })
    await bus.send(noted, { id: '7', text: 'slow', does: 'sendJob' }, { correlationId: 'c' })
    expect((await bus.erase({ correlationId: 'c', cancelUnfinished: true })).remaining).toEqual({
      unfinishedMessages: 1,
    })
    expect((await readSaga(bus, saga, '7'))?.state).toContain('slow cancelled')
    for (const unclear of [
      {},
      { tenant: '' },
      { tenant: 'a', orderingKey: undefined },
      { tenant: 'a', key: '7' },
    ])
      await expect(bus.operations.erase(unclear as Erasure, by)).rejects.toThrow('expected')
  })
})
