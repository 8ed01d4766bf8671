import { deepStrictEqual, ok, rejects as rejectsAny } from 'node:assert/strict'
import type { NewMessage } from '@litebus/core/adapter'
import { aMessage, idsOf, leaseAll } from '../../store/support.ts'
import { aLease, allOf, having, type BusCase } from '../support.ts'

const concern = 'transactions'

const fault = new Error('the work failed')

/** The writes of a transaction or savepoint take effect together or not at all. */
export const transactionCases: readonly BusCase[] = [
  {
    concern,
    needs: allOf('transaction'),
    title: 'commit the writes to inbox and outbox together, and return the result',
    async run({ storage }) {
      const { inbox, outbox } = storage
      const message = aMessage()
      const result = await having(storage, 'transaction').transaction(async (transaction) => {
        for (const store of [inbox, outbox]) {
          await store.append([message], { transaction })
          deepStrictEqual(await store.get(message.id), undefined)
        }
        return 'result'
      })
      deepStrictEqual(result, 'result')
      for (const store of [inbox, outbox]) deepStrictEqual(idsOf(await leaseAll(store)), [message.id])
    },
  },
  {
    concern,
    needs: allOf('transaction'),
    title: 'roll back and rethrow if the work throws',
    async run({ storage }) {
      const { inbox, outbox } = storage
      const outcome = having(storage, 'transaction').transaction(async (transaction) => {
        for (const store of [inbox, outbox]) await store.append([aMessage()], { transaction })
        throw fault
      })
      await rejectsAny(outcome, (error) => error === fault)
      for (const store of [inbox, outbox]) deepStrictEqual(await leaseAll(store), [])
    },
  },
  {
    concern,
    needs: allOf('transaction'),
    title: 'undo only the writes of a failed savepoint and of those inside it',
    async run(fixture) {
      const storage = having(having(fixture.storage, 'transaction'), 'savepoint')
      const [before, failed, inner, after] = [aMessage(), aMessage(), aMessage(), aMessage()]
      await storage.transaction(async (transaction) => {
        const write = (message: NewMessage) => storage.outbox.append([message], { transaction })
        await write(before)
        await rejectsAny(
          async () =>
            storage.savepoint(transaction, async () => {
              await write(failed)
              await storage.savepoint(transaction, () => write(inner))
              throw fault
            }),
          (error) => error === fault,
        )
        deepStrictEqual((await storage.savepoint(transaction, () => write(after)))?.[0]?.status, 'inserted')
      })
      deepStrictEqual(idsOf(await leaseAll(storage.outbox)).sort(), [before.id, after.id].sort())
    },
  },
  {
    concern,
    needs: allOf('transaction'),
    title: 'of a handler roll back a savepoint that has succeeded',
    async run({ storage }) {
      const { inbox, outbox } = storage
      const outcome = inbox.completeInTransaction(await aLease(inbox), async (transaction) => {
        ok(
          await having(storage, 'savepoint').savepoint(transaction, () =>
            outbox.append([aMessage()], { transaction }),
          ),
        )
        throw fault
      })
      await rejectsAny(outcome, (error) => error === fault)
      deepStrictEqual(await leaseAll(outbox), [])
    },
  },
  {
    concern,
    needs: allOf('transaction'),
    title: 'that the storage does not know run no savepoint',
    async run({ storage }) {
      let runs = 0
      const outcome = having(storage, 'savepoint').savepoint({}, () => Promise.resolve((runs += 1)))
      deepStrictEqual([await outcome, runs], [undefined, 0])
    },
  },
  {
    concern,
    title: 'of a handler belong to inbox and outbox until they commit',
    async run({ storage: { inbox, outbox } }) {
      const owners = (transaction: unknown) =>
        [inbox, outbox].map((store) => store.ownsTransaction(transaction as object))
      let handle: unknown
      await inbox.completeInTransaction(await aLease(inbox), (transaction) => {
        handle = transaction
        deepStrictEqual(owners(transaction), [true, true])
        deepStrictEqual(owners({}), [false, false])
        return Promise.resolve()
      })
      deepStrictEqual(owners(handle), [false, false])
    },
  },
]
