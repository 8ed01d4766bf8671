import { describe, expect, it } from '@jest/globals'
import { lockRow, useShopDatabase } from '../../../../support/mysql-libraries/shop-database.ts'
import { fail, newName, undone, useShop } from '../../../../support/mysql-libraries/shop.ts'
import { hastyTask, plainTask, runTask, taskHandlers } from '../../../../support/mysql-libraries/tasks.ts'
import { libraries } from '../../../../support/mysql-libraries/tested-libraries.ts'
import { ignore } from '../../../../support/mysql-libraries/tested-library.ts'
import { until } from '../../../../support/services/eventually.ts'
import { describeMysql } from '../../../../support/services/mysql/describe-mysql.ts'

const both = { orders: 1, messages: 1 }
const neither = { orders: 0, messages: 0 }
const succeeded = { state: 'succeeded', ...both }
const retried = { state: 'retryScheduled', ...neither }

await describeMysql('a transaction that LiteBus opens', (server) => {
  const database = useShopDatabase(server)

  describe.each(libraries)('with $name', (library) => {
    // By default, a handler that ignores its signal is abandoned only after many seconds.
    const shop = useShop(database, library, { handlers: taskHandlers, worker: { abortWaitMs: 50 } })

    /** Runs a transactional handler that places an order, and then does `more`. */
    const handle = (more: (transaction: unknown, name: string) => unknown) =>
      runTask(shop(), async (name, { transaction }) => {
        await shop().place(transaction, name)
        await more(transaction, name)
      })

    describe('for a handler', () => {
      it('commits the rows of a model, the sends and the completion together', async () => {
        expect(await handle(ignore)).toMatchObject(succeeded)
      })

      it('commits nothing if the handler throws', async () => {
        expect(await handle(fail)).toMatchObject(retried)
      })

      it('commits after a caught error, and after a procedure', async () => {
        const { run } = shop()
        const result = await handle((tx) => run(tx, 'do missing').catch(() => run(tx, 'call harmless()')))
        expect(result).toMatchObject(succeeded)
      })

      it('refuses DDL, which would commit', async () => {
        expect(await handle((tx) => shop().run(tx, 'truncate table spare'))).toMatchObject(neither)
      })

      it('commits nothing that follows a caught deadlock, and tries again', async () => {
        const { deadlock, run, insert } = shop()
        const result = await handle((tx, name) =>
          deadlock((sql) => run(tx, sql))
            .catch(() => insert(tx, name))
            .catch(ignore),
        )
        expect(result).toMatchObject(retried)
      })

      it.each(['commit', 'rollback'])(
        'commits nothing if the handler runs %s, and does not try again',
        async (sql) => {
          const { run, insert } = shop()
          const result = await handle((tx, name) =>
            run(tx, sql)
              .catch(ignore)
              .then(() => insert(tx, name))
              .catch(ignore),
          )
          expect(result).toMatchObject({ state: 'parked', ...neither })
        },
      )

      it('does not try again after a procedure has committed', async () => {
        const { run, insert } = shop()
        const result = await handle((tx, name) =>
          run(tx, 'call commit_and_begin()').then(() => insert(tx, name)),
        )
        expect(result).toMatchObject({ state: 'parked', ...both })
      })

      const places = library.savepoints === 'callbacks' ? ['transaction', 'savepoint'] : ['transaction']
      it.each(places)('refuses the writes of branches that outlive its failed %s', async (place) => {
        const { insert, transaction, nested, stored } = shop()
        let late = { name: '', write: (): Promise<unknown> => Promise.resolve() }
        let branches: Promise<unknown> | undefined
        const failBesideBranches = (tx: unknown, name: string) => {
          late = { name, write: () => insert(tx, name).catch(ignore) }
          const failing = shop().run(tx, 'do missing')
          const branch = async () => {
            for (let n = 0; n < 3; n++) await late.write()
          }
          branches = Promise.all(Array.from({ length: 20 }, branch))
          return failing
        }
        await handle((tx, name) =>
          place === 'savepoint'
            ? nested(tx, (inner) => failBesideBranches(inner, name))
            : failBesideBranches(tx, name),
        )
        await branches
        await late.write()
        await transaction(late.write)
        expect(await stored(late.name)).toEqual(neither)
      })

      it('commits nothing if its connection is killed', async () => {
        const { kill, run } = shop()
        const result = await handle((tx) => kill((sql) => run(tx, sql)))
        expect(result).toMatchObject({
          ...retried,
          failures: [{ category: 'DEPENDENCY', code: 'COMMIT_FAILED' }],
        })
      })

      it('is retried if its connection is killed before a send', async () => {
        const { kill, run, send } = shop()
        const result = await handle((tx, name) => kill((sql) => run(tx, sql)).then(() => send(tx, name)))
        expect(result).toMatchObject(retried)
      })

      it('counts as succeeded if only the answer to its commit is lost', async () => {
        const result = await handle(() => {
          shop().wire.cut(/^commit/i, 'after')
        })
        expect(result).toMatchObject(succeeded)
      })

      it('commits nothing if the handler gives up when its signal aborts', async () => {
        const result = await runTask(
          shop(),
          async (name, { transaction, signal }) => {
            await shop().place(transaction, name)
            await until(() => signal.aborted)
            signal.throwIfAborted()
          },
          hastyTask,
        )
        expect(result).toMatchObject(retried)
      })

      it('ends on the server when the handler times out in a statement', async () => {
        const { place, run, query, whileHeld } = shop()
        const waiting = 'select 1 from information_schema.processlist where db = database() and info = ?'
        const result = await whileHeld(lockRow(1), async () => {
          const settled = await runTask(
            shop(),
            (name, { transaction }) => place(transaction, name).then(() => run(transaction, lockRow(1))),
            hastyTask,
          )
          await until(async () => (await query(waiting, [lockRow(1)])).length === 0)
          return settled
        })
        expect(result).toMatchObject(retried)
      })

      it('commits nothing that a handler writes after its timeout', async () => {
        const { place, insert, stored } = shop()
        const timedOut = Promise.withResolvers<void>()
        let late = Promise.resolve('')
        const result = await runTask(
          shop(),
          async (name, { transaction }) => {
            late = timedOut.promise.then(() => insert(transaction, name).catch(ignore)).then(() => name)
            await place(transaction, name)
            await late
          },
          hastyTask,
        )
        timedOut.resolve()
        expect(result).toMatchObject(retried)
        expect(await stored(await late)).toEqual(neither)
      })
    })

    it.each([
      ['commits', ignore, succeeded],
      ['rolls back', fail, retried],
    ])('is not needed by completeIn, whose completion %s with the rows', async (_, end, expected) => {
      const { transaction, place } = shop()
      const result = await runTask(
        shop(),
        (name, { completeIn }) =>
          transaction(async (tx) => {
            await place(tx, name)
            await completeIn?.(tx)
            await end()
          }).catch(ignore),
        plainTask,
      )
      expect(result).toMatchObject(expected)
    })

    describe('for bus.transaction', () => {
      it('does not count a completion that a nested one has undone', async () => {
        const { bus } = shop()
        const result = await runTask(
          shop(),
          (_, { completeIn }) =>
            bus
              .transaction(() =>
                bus
                  .transaction((tx) => Promise.resolve(completeIn?.(tx)).then(fail), { independent: false })
                  .catch(ignore),
              )
              .catch(ignore),
          plainTask,
        )
        expect(result).toMatchObject(retried)
      })

      it('commits if the work returns, and rolls back if it throws', async () => {
        const { bus, place, stored } = shop()
        const [kept, dropped] = [newName(), newName()]
        expect(await bus.transaction((tx) => place(tx, kept).then(() => 'result'))).toBe('result')
        await expect(bus.transaction((tx) => place(tx, dropped).then(fail))).rejects.toBe(undone)
        expect([await stored(kept), await stored(dropped)]).toEqual([both, neither])
      })

      it('undoes only the writes of a nested one that fails, unless the library defers its writes', async () => {
        const { bus, place, stored } = shop()
        const names = [newName(), newName(), newName()] as const
        const nested = (work: (tx: unknown) => Promise<void>) => bus.transaction(work, { independent: false })
        const outcome = await bus
          .transaction((tx) =>
            Promise.all([
              nested((inner) => place(inner, names[0])),
              nested((inner) => place(inner, names[1]).then(fail)).catch(ignore),
              place(tx, names[2]),
            ]),
          )
          .then(
            () => 'committed',
            (error: unknown) => (error as { code?: string }).code,
          )
        const isDeferring = library.name === 'MikroORM'
        expect(outcome).toBe(isDeferring ? 'INVALID_OPERATION' : 'committed')
        expect(await Promise.all(names.map(stored))).toEqual(
          isDeferring ? [neither, neither, neither] : [both, neither, both],
        )
      })

      it('lets the statements of the outer one wait for a nested one', async () => {
        const { bus, insert, wire } = shop()
        wire.requests.length = 0
        await bus.transaction((tx) =>
          Promise.all([
            bus.transaction((inner) => insert(inner, newName()), { independent: false }),
            shop().run(tx, "do 'outer'"),
          ]),
        )
        const order = wire.requests.flatMap(
          (sql) => /^(?:savepoint|release savepoint) litebus_|^do 'outer'/i.exec(sql) ?? [],
        )
        expect([...new Set(order)]).toEqual([
          'SAVEPOINT litebus_',
          'RELEASE SAVEPOINT litebus_',
          "do 'outer'",
        ])
      })

      it.each(['a send', 'the commit'])(
        'reports an outage if its connection is killed before %s',
        async (next) => {
          const { bus, place, send, kill, run, stored } = shop()
          const name = newName()
          const working = bus.transaction(async (tx) => {
            await place(tx, name)
            await kill((sql) => run(tx, sql))
            if (next === 'a send') await send(tx, name)
          })
          await expect(working).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
          expect(await stored(name)).toEqual(neither)
        },
      )

      it('rethrows an error of the work, even if its connection is killed', async () => {
        const { bus, kill, run } = shop()
        await expect(bus.transaction((tx) => kill((sql) => run(tx, sql)).then(fail))).rejects.toBe(undone)
      })

      it('rejects if its commit is lost', async () => {
        const { bus, place, wire, stored } = shop()
        const name = newName()
        wire.cut(/^commit/i, 'before')
        await expect(bus.transaction((tx) => place(tx, name))).rejects.toMatchObject({
          code: 'STORE_UNAVAILABLE',
        })
        expect(await stored(name)).toEqual(neither)
      })
    })
  })
})
