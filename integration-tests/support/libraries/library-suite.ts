import { AsyncLocalStorage } from 'node:async_hooks'
import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals'
import { defineContract, defineHandler, silentLogger, type HandlingContext, type Outbox } from '@litebus/core'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { createOutbox } from '@litebus/outbox'
import { postgresStorage, type PostgresStorage } from '@litebus/storage-postgres'
import type { LibraryStorage } from '@litebus/storage-postgres/drizzle'
import pg from 'pg'
import type { PostgresService } from '../services/index.ts'
import type { OpenLibrary, TestedLibrary } from './tested-library.ts'

const placed = defineContract<{ readonly id: string }>({ name: 'order-placed', version: 1 })
/** What its messages wait for before they are written. */
let ready: Promise<undefined>
const slow = defineContract<{ readonly id: string }>({
  name: 'slow',
  version: 1,
  schema: {
    '~standard': {
      version: 1,
      vendor: 'test',
      validate: (value) => ready.then(() => ({ value: value as { readonly id: string } })),
    },
  },
})
const contracts = [placed, slow]
const undone = new Error('undone')
const backoff = { initialDelayMs: 3_600_000, maxDelayMs: 3_600_000, jitter: 'none' } as const

/** Rejects with `undone`, as a transaction does whose work threw it. */
const expectUndone = (work: Promise<unknown>): Promise<void> => expect(work).rejects.toBe(undone)

/** Describes what holds for the transactions of every library. */
export function describeLibrary({ name, open }: TestedLibrary, postgres: PostgresService): void {
  describe(name, () => {
    const scope = new AsyncDisposableStack()
    let library: OpenLibrary<never>
    let storage: PostgresStorage
    let stores: LibraryStorage<never>
    let outbox: Outbox<never>
    let admin: pg.Pool
    let last = 0
    const nextId = (): string => `order-${String((last += 1))}`

    beforeAll(async () => {
      const { url } = scope.use(await postgres.migratedDatabase())
      admin = scope.adopt(new pg.Pool({ connectionString: url }), (pool) => pool.end())
      await admin.query('create table orders (id text primary key)')
      storage = scope.use(postgresStorage({ connection: url, listen: false, logger: silentLogger }))
      library = scope.adopt(await open(url), async (opened) => {
        await opened.close()
      })
      stores = library.storage(storage)
      outbox = createOutbox({ store: stores.outbox, contracts })
    }, 300_000) // Other versions are installed first.

    afterAll(() => scope.disposeAsync())

    const isStored = async (id: string): Promise<boolean> => {
      const { rows } = await admin.query('select from orders where id = $1', [id])
      return rows.length === 1
    }
    /** Ids in the bodies of all stored messages. */
    const messages = async (): Promise<readonly string[]> => {
      const { records } = await storage.outbox.query({ limit: 1000 })
      return records.map(({ message }) => {
        const { id } = JSON.parse(Buffer.from(message.body).toString()) as { readonly id: string }
        return id
      })
    }

    it('stores messages with its commit, and not before', async () => {
      const id = nextId()
      await library.transaction(async (transaction) => {
        await library.insert(transaction, id)
        await outbox.enqueue(placed, { id }, { transaction })
        const item = { contract: placed, message: { id } }
        await outbox.enqueueBatch([item, item], { transaction })
        expect(await messages()).not.toContain(id)
      })
      expect(await isStored(id)).toBe(true)
      expect((await messages()).filter((each) => each === id)).toHaveLength(3)
    })

    it('stores a batch whose messages have ids, keys, delays and priorities', async () => {
      const inbox = createInbox({ store: stores.inbox, contracts })
      const options = {
        orderingKey: 'key',
        priority: 'high',
        visibility: { afterMs: backoff.maxDelayMs },
      } as const
      const items = [randomUUID(), randomUUID()].map((id) => ({
        contract: placed,
        message: { id },
        options: { messageId: id, ...options },
      }))
      await library.transaction(async (transaction) => {
        await inbox.acceptBatch(items, { transaction })
        // A repeated batch is compared with the stored one.
        await inbox.acceptBatch(items, { transaction })
      })
      for (const { id } of items.map(({ message }) => message))
        expect(await storage.inbox.get(id)).toMatchObject({
          message: { id, orderingKey: 'key', priority: 'high' },
        })
    })

    it('writes to a partition only in a transaction on its database', async () => {
      await using own = postgresStorage({
        pool: admin,
        schema: 'partitioned',
        listen: false,
        logger: silentLogger,
      })
      await own.schema.migrate()
      const { partition } = own.inbox
      await partition?.record({ name: 'a', home: 'a', partitions: [] })
      const writer = createOutbox({ store: library.storage(own).outbox, contracts })
      const sendTo = (partitionName: string) =>
        library.transaction(async (transaction) => {
          partition?.bind(partitionName, () => true)
          await writer.enqueue(placed, { id: '' }, { transaction, tenantId: `of ${partitionName}` })
        })
      await sendTo('a')
      await expect(sendTo('b')).rejects.toThrow(
        'in a transaction on the database of partition b, found that of partition a;',
      )
      expect(await partition?.tenants({ limit: 9 })).toEqual(['of a'])
    })

    it('writes through a proxy into the transaction of the current request', async () => {
      const request = new AsyncLocalStorage<object>()
      const transaction = new Proxy(
        {},
        {
          get(_, name) {
            const current = request.getStore() ?? (library.plain as object)
            const value: unknown = Reflect.get(current, name)
            return typeof value === 'function' ? (value.bind(current) as unknown) : value
          },
        },
      ) as never
      const send = (id: string) => outbox.enqueue(placed, { id }, { transaction })
      const committed = (id: string) =>
        library.transaction(async (own) => {
          await request.run(own, send, id)
        })
      const ids = [nextId(), nextId(), nextId(), nextId()] as const
      const outside = AsyncLocalStorage.snapshot()
      await expectUndone(
        library.transaction(async (first) => {
          await request.run(first, send, ids[0])
          await outside(committed, ids[1])
          throw undone
        }),
      )
      await committed(ids[2])
      await expect(send(ids[3])).rejects.toMatchObject({ code: 'INVALID_OPERATION' })
      const stored = await messages()
      expect(ids.map((id) => stored.includes(id))).toEqual([false, true, true, false])
    })

    it('accepts messages into the inbox in the same way', async () => {
      const inbox = createInbox({ store: stores.inbox, contracts, requireTransaction: true })
      const ids: string[] = []
      const accept = async (transaction: never): Promise<void> => {
        const options = { transaction, visibility: { afterMs: backoff.maxDelayMs } }
        ids.push((await inbox.accept(placed, { id: nextId() }, options)).id)
      }
      await library.transaction(accept)
      await expectUndone(library.transaction((within) => accept(within).then(() => Promise.reject(undone))))
      const states = await Promise.all(ids.map(async (id) => (await storage.inbox.get(id))?.state))
      expect(states).toEqual(['awaiting', undefined])
    })

    it('discards messages on rollback, batches included', async () => {
      const id = nextId()
      await expectUndone(
        library.transaction(async (transaction) => {
          await library.insert(transaction, id)
          await outbox.enqueue(placed, { id }, { transaction })
          await outbox.enqueueBatch(
            [id, id].map((each) => ({ contract: placed, message: { id: each } })),
            { transaction },
          )
          throw undone
        }),
      )
      expect(await isStored(id)).toBe(false)
      expect(await messages()).not.toContain(id)
    })

    it('discards the writes of a nested transaction that was rolled back, and keeps the rest', async () => {
      const [outer, inner] = [nextId(), nextId()]
      await library.transaction(async (transaction) => {
        await outbox.enqueue(placed, { id: outer }, { transaction })
        const { nested } = library
        if (nested === undefined) return
        await expectUndone(
          nested(transaction, async (within) => {
            await outbox.enqueue(placed, { id: inner }, { transaction: within })
            throw undone
          }),
        )
      })
      expect(await messages()).toContain(outer)
      expect(await messages()).not.toContain(inner)
    })

    it('rolls back an unawaited enqueue too', async () => {
      const id = nextId()
      let late: Promise<unknown> | undefined
      await expectUndone(
        library.transaction(async (transaction) => {
          await library.insert(transaction, id)
          late = outbox.enqueue(placed, { id }, { transaction })
          throw undone
        }),
      )
      await Promise.allSettled([late])
      expect(await messages()).not.toContain(id)
    })

    it.each([
      ['inner', 'at once'],
      ['inner', 'before the commit'],
      ['inner', 'after the commit'],
      ['outer', 'at once'],
      ['outer', 'before the commit'],
      ['outer', 'after the commit'],
    ])(
      'rolls back an unawaited enqueue with its nested transaction, through the %s handle, ready %s',
      async (which, when) => {
        const { nested } = library
        if (nested === undefined) return
        const id = nextId()
        const { promise: isLate, resolve } = Promise.withResolvers<undefined>()
        ready = isLate
        let late: Promise<unknown> | undefined
        const settle = (): Promise<unknown> => {
          resolve(undefined)
          return Promise.allSettled([late])
        }
        await library.transaction(async (transaction) => {
          const work = nested(transaction, (within) => {
            const options = { transaction: which === 'inner' ? within : transaction }
            late = outbox.enqueue(when === 'at once' ? placed : slow, { id }, options)
            late.catch(() => undefined)
            return Promise.reject(undone)
          })
          await expectUndone(work)
          if (when !== 'after the commit') await settle()
        })
        await settle()
        expect(await messages()).not.toContain(id)
      },
    )

    it('keeps the writes of a nested transaction when one nested inside it is rolled back', async () => {
      const { nested } = library
      if (nested === undefined) return
      const [before, after] = [nextId(), nextId()]
      await library.transaction(async (transaction) => {
        await nested(transaction, async (within) => {
          await outbox.enqueue(placed, { id: before }, { transaction })
          await expectUndone(nested(within, () => Promise.reject(undone)))
          await outbox.enqueue(placed, { id: after }, { transaction })
        })
      })
      expect(await messages()).toEqual(expect.arrayContaining([before, after]))
    })

    it.each(['used', 'new'])(
      'writes an unawaited enqueue after the commit, or reports it as dropped, with a %s store',
      async (age) => {
        await using fresh = postgresStorage({ pool: admin, listen: false, logger: silentLogger })
        const writer =
          age === 'new' ? createOutbox({ store: library.storage(fresh).outbox, contracts }) : outbox
        const id = nextId()
        const { promise: isLate, resolve } = Promise.withResolvers<undefined>()
        ready = isLate
        let late: Promise<unknown> | undefined
        await library.transaction(async (transaction) => {
          late = writer.enqueue(slow, { id }, { transaction })
          await library.insert(transaction, id)
          // A nested transaction that begins later does not affect it.
          const { nested } = library
          if (nested !== undefined) await expectUndone(nested(transaction, () => Promise.reject(undone)))
        })
        resolve(undefined)
        const [result] = await Promise.allSettled([late])
        const saysNothing = name.includes('postgres.js') || name === 'Kysely by hand'
        expect(result).toMatchObject(
          saysNothing
            ? { status: 'rejected', reason: { code: 'INVALID_OPERATION' } }
            : { status: 'fulfilled' },
        )
        expect((await messages()).includes(id)).toBe(!saysNothing)
      },
    )

    it('is refused once it has ended, as is the connection itself', async () => {
      const id = nextId()
      const plain = outbox.enqueue(placed, { id }, { transaction: library.plain as never })
      await expect(plain).rejects.toMatchObject({
        code: 'INVALID_OPERATION',
        message: expect.stringMatching(
          /^expected an open transaction: the .* of .*Nothing was written$/,
        ) as unknown,
      })
      let ended: unknown
      await library.transaction((transaction) => {
        ended = transaction
        return Promise.resolve()
      })
      await expect(outbox.enqueue(placed, { id }, { transaction: ended as never })).rejects.toMatchObject({
        code: 'INVALID_OPERATION',
      })
      expect(await messages()).not.toContain(id)
    })

    it('stays usable after a duplicate and a refusal', async () => {
      const id = nextId()
      // Text that a library might take for JSON.
      const idempotency = { key: JSON.stringify([id]) }
      await library.transaction(async (transaction) => {
        const first = await outbox.enqueue(placed, { id }, { transaction, idempotency })
        expect(await outbox.enqueue(placed, { id }, { transaction, idempotency })).toMatchObject({
          id: first.id,
        })
        const other = { ...idempotency, mode: 'strict' } as const
        await expect(
          outbox.enqueue(placed, { id: 'other' }, { transaction, idempotency: other }),
        ).rejects.toMatchObject({ code: 'IDEMPOTENCY_CONFLICT' })
        await library.insert(transaction, id)
      })
      expect(await isStored(id)).toBe(true)
      expect((await messages()).filter((each) => each === id)).toHaveLength(1)
    })

    it('takes at most one statement more than a client of pg', async () => {
      const { Client } = library.driver ?? pg
      const sent = jest.spyOn(Client.prototype, 'query')
      await library.transaction(async (transaction) => {
        await library.insert(transaction, nextId())
        sent.mockClear()
        await outbox.enqueue(placed, { id: nextId() }, { transaction })
        // With Drizzle on pg, the store uses the pg client directly.
        expect(sent.mock.calls.length).toBeLessThanOrEqual(name === 'Drizzle on pg' ? 1 : 2)
        expect(sent.mock.calls.length > 0).toBe(!name.includes('postgres.js'))
      })
      sent.mockRestore()
    })

    describe('of a handler', () => {
      /** Runs a handler for one message and answers its state. */
      const handled = async (
        id: string,
        handle: (context: HandlingContext<never>) => Promise<unknown>,
      ): Promise<unknown> => {
        const inbox = createInbox({ store: storage.inbox, contracts })
        const receipt = await inbox.accept(placed, { id })
        const worker = createInboxProcessor({
          store: stores.inbox,
          handlers: [
            defineHandler<{ readonly id: string }, never>({
              contract: placed,
              handle: async (_, context) => {
                await handle(context)
              },
            }),
          ],
          backoff,
          logger: silentLogger,
        })
        await worker.processPending()
        await worker.stop()
        return (await storage.inbox.get(receipt.id))?.state
      }

      it('completes its message, and commits both or none', async () => {
        const [id, other] = [nextId(), nextId()]
        const state = await handled(id, ({ completeIn }) =>
          library.transaction(async (transaction) => {
            await library.insert(transaction, id)
            await completeIn(transaction)
          }),
        )
        expect([state, await isStored(id)]).toEqual(['succeeded', true])
        const failed = await handled(other, ({ completeIn }) =>
          library.transaction(async (transaction) => {
            await library.insert(transaction, other)
            await completeIn(transaction)
            throw undone
          }),
        )
        expect([failed, await isStored(other)]).toEqual(['retryScheduled', false])
      })

      it('retries when only the nested transaction that completed the message was rolled back', async () => {
        const { nested } = library
        if (nested === undefined) return
        const state = await handled(nextId(), ({ completeIn }) =>
          library.transaction(async (transaction) => {
            const work = nested(transaction, async (within) => {
              await completeIn(within)
              throw undone
            })
            await expectUndone(work)
          }),
        )
        expect(state).toBe('retryScheduled')
      })

      it('retries when the transaction was rolled back although the handler succeeded', async () => {
        const id = nextId()
        const state = await handled(id, async ({ completeIn }) => {
          const work = library.transaction(async (transaction) => {
            await completeIn(transaction)
            throw undone
          })
          await expectUndone(work)
        })
        expect(state).toBe('retryScheduled')
      })
    })
  })
}
