import { randomBytes } from 'node:crypto'
import { describe, expect, test } from '@jest/globals'
import { defineWorkflow, type BusOptions, type BusStorage } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { manualClock } from '@litebus/conformance'
import {
  defineContract,
  defineHandler,
  defineJob,
  reject,
  type BusContext,
  type MessageStore,
} from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import type { NewMessage } from '@litebus/core/adapter'
import { memoryStorage } from '@litebus/storage-memory'
import { testDatabase, type DatabaseOfKind } from '../../../support/storages/test-database.ts'
import { storageKinds } from '../../../support/storages/tested-storages.ts'

const close = defineContract<string>({ name: 'close', version: 1 })
const pay = defineJob<string, string>({ name: 'pay', version: 1 })
const dayMs = 86_400_000
const encryption = { currentKey: 'k', identityKey: 'k', keys: { k: randomBytes(32) } }

/** Moves the times of ended messages and of timer calls back. */
async function ageRows({ query, table }: DatabaseOfKind, days: number): Promise<void> {
  const [interval, micros] = [`interval '${String(days)} days'`, String(days * dayMs * 1000)]
  for (const axis of ['inbox', 'outbox'])
    await query({
      postgres: `update ${table(`${axis}_done`)} set ended_at = ended_at - ${interval}`,
      mysql: `UPDATE ${table(`${axis}_queue`)} SET place = place - ${micros}, ended_at = ended_at - ${micros} WHERE state = 4`,
    })
  await query({
    postgres: `update ${table('timer_call')} set called_at = called_at - ${interval}`,
    mysql: `UPDATE ${table('cell')} SET expires_at = expires_at - ${micros} WHERE expires_at > 0`,
  })
}

const aMessage = (more: Partial<NewMessage> = {}): NewMessage => ({
  ...{ id: uuidV7(), contractName: 'pay', contractVersion: 1, body: Buffer.from('""') },
  ...more,
})

async function leaseAll(store: MessageStore, group = 'default') {
  const request = { owner: 'test', limit: 100, leaseMs: 60_000, maxAttempts: 5, group }
  return (await store.lease(request)).envelopes
}

async function complete(store: MessageStore, messages: readonly NewMessage[], group?: string): Promise<void> {
  if (messages.length > 0) await store.append(messages)
  const envelopes = await leaseAll(store, group)
  expect(envelopes).toHaveLength(Math.max(1, messages.length))
  await store.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
}

describe.each(storageKinds)('in %s', (kind) => {
  describe('a redrive after two months', () => {
    async function arrange(options: Pick<BusOptions<unknown>, 'handlers' | 'encryption'>) {
      const scope = new AsyncDisposableStack()
      const database = kind === 'memory' ? undefined : scope.use(await testDatabase(kind))
      const bus = scope.use(
        await createTestBus({ ...(database && { storage: database.open() }), ...options }),
      )
      const pass = async (days: number): Promise<void> => {
        await (database === undefined ? bus.advance(days * dayMs) : ageRows(database, days))
        await bus.storage.inbox.runRetention()
        await bus.storage.timers.prune()
      }
      const redriveLate = async (): Promise<void> => {
        await bus.drain()
        await pass(31)
        await pass(31)
        expect(await bus.storage.inbox.requeue({ contracts: [close.name] })).toMatchObject({ requeued: 1 })
        await bus.drain()
      }
      return Object.assign(scope, { bus, pass, redriveLate })
    }
    const calls: Record<string, (context: BusContext) => Promise<unknown>> = {
      'an equal send': ({ send }) => send(pay, 'a'),
      'a send with a key': ({ send }) => send(pay, uuidV7(), { sendKey: 'payment' }),
      'a send with a causation id of its own': ({ send }) => send(pay, 'a', { causationId: uuidV7() }),
      'a timer': ({ schedule }) => schedule(pay, 'a', { key: 'k', afterMs: 0 }),
      'a unique job': ({ send }) => send(pay, 'a', { uniqueKey: 'k', sendKey: 'payment' }),
    }

    test.each([
      ...Object.keys(calls).map((name) => [name, {}] as const),
      ['an equal send', { encryption }] as const,
      ['a timer', { encryption }] as const,
    ])('does not repeat %s (%#)', async (name, options) => {
      const counts = { runs: 0, payments: 0 }
      const handlers = [
        defineHandler({ contract: pay, handle: () => String(++counts.payments) }),
        defineHandler({
          contract: close,
          group: 'closing',
          async handle(_, context) {
            await calls[name]?.(context)
            return ++counts.runs === 1 ? reject({ code: 'ARCHIVE_REFUSES' }) : undefined
          },
        }),
      ]
      await using service = await arrange({ handlers, ...options })
      await service.bus.send(close, '')
      await service.redriveLate()
      expect(counts).toEqual({ runs: 2, payments: 1 })

      const stored = async () => (await service.bus.storage.inbox.query({})).records
      await service.pass(31)
      expect(await stored()).toEqual([])
    })

    test('does not repeat a cancel', async () => {
      let runs = 0
      const handlers = [
        defineHandler({ contract: pay, handle: () => '' }),
        defineHandler({
          contract: close,
          async handle(_, { cancel }) {
            await cancel(pay, { key: 'k' })
            return ++runs === 1 ? reject({ code: 'ARCHIVE_REFUSES' }) : undefined
          },
        }),
      ]
      await using service = await arrange({ handlers })
      await service.bus.send(close, '')
      await service.bus.drain()
      await service.bus.schedule(pay, 'later', { key: 'k', afterMs: 300 * dayMs })
      await service.redriveLate()
      expect([runs, await service.bus.cancel(pay, { key: 'k' })]).toEqual([2, 'cancelled'])
    })

    test('repeats neither the child of a workflow nor the send of its failed step', async () => {
      const paid: string[] = []
      let runs = 0
      const handlers = [
        defineHandler({ contract: pay, handle: (text) => String(paid.push(text)) }),
        defineWorkflow({
          contract: defineJob<string>({ name: close.name, version: 1 }),
          async handle(_, { run, step }) {
            await run('child', pay, 'child')
            await step('archive', async ({ send }) => {
              await send(pay, 'step')
              return ++runs === 1 ? reject({ code: 'ARCHIVE_REFUSES' }) : undefined
            })
          },
        }),
      ]
      await using service = await arrange({ handlers })
      await service.bus.send(close, '')
      await service.redriveLate()
      expect([runs, paid]).toEqual([2, ['child', 'step']])
    })
  })

  describe('retention', () => {
    async function arrange() {
      const scope = new AsyncDisposableStack()
      const clock = manualClock()
      const database = kind === 'memory' ? undefined : scope.use(await testDatabase(kind))
      const storage: BusStorage<unknown> = database?.openTables() ?? scope.use(memoryStorage({ clock }))
      const age = (days: number) => (database ? ageRows(database, days) : clock.advance(days * dayMs))
      const sender = aMessage({ group: 'sender' })
      await storage.inbox.append([sender])
      return Object.assign(scope, { storage, age, sender })
    }

    test.each(['inbox', 'outbox'] as const)(
      'keeps an id of the %s until 30 days after its sender has ended, and its payload for the usual time',
      async (axis) => {
        await using service = await arrange()
        const { storage, age, sender } = service
        const sent = aMessage({ causationId: sender.id })
        await complete(storage[axis], [sent])
        const payloadAfter = async (days: number) => {
          await age(days)
          await storage[axis].runRetention()
          return (await storage[axis].get(sent.id))?.payload
        }
        expect(await payloadAfter(45)).toBe('deleted')
        await age(10)
        await complete(storage.inbox, [], 'sender')
        expect(await payloadAfter(29)).toBe('deleted')
        expect(await payloadAfter(2)).toBeUndefined()
      },
    )

    test('follows a sender that has moved to another group, also if groups have their own times', async () => {
      await using service = await arrange()
      const { inbox } = service.storage
      const sent = aMessage({ causationId: service.sender.id })
      await complete(inbox, [sent])
      for (const { lease } of await leaseAll(inbox, 'sender'))
        await inbox.forward(lease, [aMessage({ group: 'new', originalId: service.sender.id })])
      const isKeptAfter = async (days: number) => {
        await service.age(days)
        await inbox.runGroupRetention({}, { groups: ['audit'], isExcluded: true })
        return (await inbox.get(sent.id)) !== undefined
      }
      expect([await isKeptAfter(31), await isKeptAfter(31)]).toEqual([true, true])
      await complete(inbox, [], 'new')
      expect(await isKeptAfter(31)).toBe(false)
    })

    test('gets past many ids that it has to keep, and does not read them in each run', async () => {
      await using service = await arrange()
      const { inbox } = service.storage
      const held = Array.from({ length: 20 }, () => aMessage({ causationId: service.sender.id }))
      await complete(inbox, held)
      await service.age(1)
      await complete(inbox, [
        aMessage(),
        aMessage({ causationId: uuidV7() }),
        aMessage({ causationId: 'text' }),
      ])
      await service.age(31)
      await inbox.runRetention({ dedupRetentionMs: 100 * dayMs })

      let deleted = 0
      for (let run = 0; run < 5; run += 1) {
        const { identities, held: kept = 0 } = await inbox.runRetention({ limit: 5 })
        expect(identities + kept).toBeLessThanOrEqual(5)
        deleted += identities
      }
      expect(deleted).toBe(3)
      expect(await inbox.runRetention({ limit: 5 })).toEqual({ payloads: 0, identities: 0 })
      expect((await inbox.query({})).records).toHaveLength(held.length + 1)
    })

    test('forgets a timer call 30 days after its sender has ended', async () => {
      await using service = await arrange()
      const { inbox, timers } = service.storage
      const call = { key: 'k', callId: uuidV7(), senderId: service.sender.id, due: { afterMs: 300 * dayMs } }
      const setAfter = async (days: number) => {
        await service.age(days)
        await timers.prune()
        return timers.set({ ...call, message: aMessage() })
      }
      expect([await setAfter(0), await setAfter(31)]).toEqual(['scheduled', 'scheduled'])
      await service.age(10)
      await complete(inbox, [], 'sender')
      expect([await setAfter(29), await setAfter(2)]).toEqual(['scheduled', 'rescheduled'])
    })
  })
})

if (storageKinds.includes('PostgreSQL'))
  test('PostgreSQL returns after a day to the ids that it has passed', async () => {
    await using database = await testDatabase('PostgreSQL')
    const storage = database.openTables()
    const { inbox } = storage
    const sender = aMessage({ group: 'sender' })
    await inbox.append([sender])
    await complete(inbox, [aMessage({ causationId: sender.id }), aMessage({ causationId: sender.id })])
    const request = { retentionMs: 0, dedupRetentionMs: 0, limit: 2 }
    expect(await inbox.runRetention(request)).toEqual({ payloads: 2, identities: 0, held: 2 })
    await inbox.purge({ ids: [sender.id] })
    expect((await inbox.runRetention(request)).identities).toBe(0)
    await storage.advanceTime?.(dayMs)
    await inbox.runRetention(request)
    expect((await inbox.runRetention(request)).identities).toBe(2)
  })
