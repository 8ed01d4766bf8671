import { inspect } from 'node:util'
import { describe, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { silentLogger } from '@litebus/core'
import { mysqlStorage } from '@litebus/storage-mysql'
import { blockingInserts, useShopDatabase } from '../../../../support/mysql-libraries/shop-database.ts'
import { fail, newName, ship, undone, useShop } from '../../../../support/mysql-libraries/shop.ts'
import { libraries } from '../../../../support/mysql-libraries/tested-libraries.ts'
import { ignore, type OpenLibrary } from '../../../../support/mysql-libraries/tested-library.ts'
import { eventually } from '../../../../support/services/eventually.ts'
import { describeMysql } from '../../../../support/services/mysql/describe-mysql.ts'

const both = { orders: 1, messages: 1 }
const neither = { orders: 0, messages: 0 }
const errorOf = (promise: Promise<unknown>): Promise<unknown> =>
  promise.then(ignore, (error: unknown) => error)

await describeMysql('a send in a transaction of the application', (server) => {
  const database = useShopDatabase(server)

  describe.each(libraries)('with $name', (library) => {
    const shop = useShop(database, library)

    it('commits and rolls back with the rows of a model', async () => {
      const { transaction, place, stored } = shop()
      const [kept, dropped] = [newName(), newName()]
      await transaction((tx) => place(tx, kept))
      await expect(transaction((tx) => place(tx, dropped).then(fail))).rejects.toBe(undone)
      expect([await stored(kept), await stored(dropped)]).toEqual([both, neither])
    })

    it('leaves LAST_INSERT_ID() and the ids of models as they are', async () => {
      const { transaction, insert, send, run, query } = shop()
      const name = newName()
      const ids: number[] = []
      await transaction(async (tx) => {
        ids.push(await insert(tx, name))
        await send(tx, name)
        await run(tx, 'update stock set n = last_insert_id() where id = 1')
        ids.push((await Promise.all([send(tx, name), insert(tx, name)]))[1])
      })
      expect(await query('select id from orders where name = ? order by id', [name])).toEqual(
        ids.map((id) => ({ id })),
      )
      expect(await query('select n from stock where id = 1')).toEqual([{ n: ids[0] }])
    })

    it('stores twenty sends that run beside twenty inserts', async () => {
      const { transaction, insert, send, stored } = shop()
      const name = newName()
      await transaction((tx) =>
        Promise.all(Array.from({ length: 20 }, () => [insert(tx, name), send(tx, name)]).flat()),
      )
      expect(await stored(name)).toEqual({ orders: 20, messages: 20 })
    })

    it('lets its validation use the same transaction', async () => {
      const { transaction, insert, send, stored } = shop()
      const name = newName()
      await transaction((tx) => send(tx, name, () => insert(tx, name)))
      expect(await stored(name)).toEqual(both)
    })

    it('does not depend on the settings of the session', async () => {
      const { bus, transaction, run, place, stored } = shop()
      const name = `${newName()}'?`
      const settings =
        "sql_mode = 'NO_BACKSLASH_ESCAPES,ANSI_QUOTES', sql_select_limit = 0, sql_safe_updates = 1"
      await transaction(async (tx) => {
        await shop().insert(tx, name)
        await run(tx, `set ${settings}`)
        const once = { transaction: tx, idempotency: { key: name } }
        const receipts = [await bus.send(ship, name, once), await bus.send(ship, name, once)]
        expect(receipts.map(({ outcome }) => outcome)).toEqual(['sent', 'alreadySent'])
        await run(tx, 'set sql_mode = default, sql_select_limit = default, sql_safe_updates = default')
        await place(tx, name)
      })
      expect(await stored(name)).toEqual({ orders: 2, messages: 2 })
    })

    it.each(Object.entries(blockingInserts))(
      'leaves nothing behind if its insert into the table %s fails, and the rest can commit',
      async (table, lock) => {
        const { transaction, insert, send, run, query, whileHeld, stored } = shop()
        const name = newName()
        const waitingInsert = `select id from information_schema.processlist
        where id <> connection_id() and db = database() and info like '%insert%into%inbox_${table}%'`
        await whileHeld(lock, () =>
          transaction(async (tx) => {
            await insert(tx, name)
            const sending = errorOf(send(tx, name))
            await eventually(async () => query('kill query ?', [(await query(waitingInsert))[0]?.id]), {
              expectation: 'the send to wait',
              intervalMs: 5,
            })
            expect(await sending).toBeDefined()
            await run(tx, 'update stock set n = last_insert_id() where id = 1')
          }),
        )
        expect(await stored(name)).toEqual({ orders: 1, messages: 0 })
        expect(
          await query(
            'select seq from litebus_inbox_queue where id not in (select id from litebus_inbox_message)',
          ),
        ).toEqual([])
        expect(await query('select name from orders join stock on n = orders.id where stock.id = 1')).toEqual(
          [{ name }],
        )
      },
    )

    it.each(Object.entries(blockingInserts))(
      'fails the commit after its own deadlock in the table %s, even if its error is ignored',
      async (_, lock) => {
        const { transaction, insert, send, run, deadlock, stored } = shop()
        const name = newName()
        const error = await errorOf(
          transaction(async (tx) => {
            await insert(tx, name)
            await deadlock(
              (sql) => run(tx, sql),
              () => send(tx, name).catch(ignore),
              lock,
            )
            await insert(tx, name).catch(ignore)
          }),
        )
        // Sequelize rolls back by itself when it sees a deadlock, and then refuses to commit.
        expect(inspect(error, { depth: 6 })).toMatch(/1213|deadlock|finished with state: rollback/i)
        expect(await stored(name)).toEqual(neither)
      },
    )

    it.each(['truncate table spare', 'call commit_and_begin()'])(
      'is committed with its row by %s',
      async (sql) => {
        const { transaction, place, run, stored } = shop()
        const name = newName()
        await transaction((tx) =>
          place(tx, name)
            .then(() => run(tx, sql))
            .then(fail),
        ).catch(ignore)
        expect(await stored(name)).toEqual(both)
      },
    )

    it('is refused after DDL has ended the transaction', async () => {
      const { transaction, send, run, stored } = shop()
      const name = newName()
      const sending = transaction((tx) =>
        run(tx, 'create table if not exists spare (n int)').then(() => send(tx, name)),
      )
      await expect(sending).rejects.toMatchObject({ code: 'INVALID_OPERATION' })
      expect(await stored(name)).toEqual(neither)
    })

    if (library.savepoints === 'callbacks') {
      it('is refused beside the savepoint of other work, once that has closed', async () => {
        const { transaction, nested, send, place, stored } = shop()
        const inside = Promise.withResolvers<void>()
        const name = newName()
        let sibling: Promise<unknown> | undefined
        const refusal = await errorOf(
          transaction(async (tx) => {
            const sending = inside.promise.then(() => send(tx, newName()))
            sibling = nested(tx, async (inner) => {
              inside.resolve()
              await place(inner, newName())
              await place(inner, name)
            })
            await Promise.all([sending, sibling])
          }),
        )
        // An earlier refusal would have rolled the transaction back under the sibling.
        await sibling
        expect(await stored(name)).toEqual(neither)
        expect(refusal).toMatchObject({
          code: 'INVALID_OPERATION',
          message: expect.stringContaining('one at a time'),
        })
      })

      it('follows each of several savepoints', async () => {
        const { transaction, nested, place, stored } = shop()
        const names = [newName(), newName(), newName()] as const
        await transaction(async (tx) => {
          await nested(tx, (inner) => nested(inner, (innermost) => place(innermost, names[0])))
          await nested(tx, (inner) => place(inner, names[1]).then(fail)).catch(ignore)
          await place(tx, names[2])
        })
        expect(await Promise.all(names.map(stored))).toEqual([both, neither, both])
      })
    }

    it('is refused if it gets the database instead of a transaction', async () => {
      const { plain, send, stored } = shop()
      const name = newName()
      await expect(send(plain, name)).rejects.toThrow('expected an open transaction')
      expect(await stored(name)).toEqual(neither)
    })

    it('is refused, with the line to add, if its database was not handed over', async () => {
      const { url, send, stored, transaction } = shop()
      await using scope = new AsyncDisposableStack()
      const other = scope.adopt(await library.open(url), ({ close }) => close())
      const plainBus = scope.use(
        createBus({
          storage: mysqlStorage({ connection: url, isolation: 'read committed' }),
          logger: silentLogger,
          sends: [ship],
        }),
      )
      await plainBus.start()
      const name = newName()
      await expect(other.transaction((tx) => send(tx, name))).rejects.toThrow(`${library.entry}(storage, `)
      for (const begin of [other.transaction, transaction])
        await expect(begin((tx) => plainBus.send(ship, name, { transaction: tx as never }))).rejects.toThrow(
          `${library.entry}(`,
        )
      expect(await stored(name)).toEqual(neither)
    })

    it('changes nothing for the transactions in which LiteBus is not called', async () => {
      const { wire, deadlock, place } = shop()
      async function observe({ transaction, run }: Pick<OpenLibrary, 'transaction' | 'run'>) {
        const outcomes: string[] = []
        const note = (work: Promise<unknown>) =>
          errorOf(work).then((error) => outcomes.push(String(error).replaceAll(/[\da-f-]{36}|conn:\d+/g, '')))
        const program = async (tx: unknown) => {
          await Promise.all(['do 1', 'do missing', 'truncate table spare'].map((sql) => note(run(tx, sql))))
          await note(run(tx, 'begin').then(() => deadlock((sql) => run(tx, sql))))
          await note(run(tx, 'do 2'))
        }
        // The first run connects, and prepares statements.
        await note(transaction(program))
        await note(transaction((tx) => run(tx, 'do 3')))
        wire.requests.length = 0
        await note(transaction((tx) => Promise.allSettled([run(tx, 'do missing'), run(tx, 'do 3')])))
        return { outcomes, requests: wire.requests.map((request) => /^[a-z ]*/i.exec(request)?.[0]) }
      }
      await using scope = new AsyncDisposableStack()
      const expected = await observe(scope.adopt(await library.open(wire.url), ({ close }) => close()))
      await shop().transaction((tx) => place(tx, newName()))
      expect(await observe(shop())).toEqual(expected)
    })
  })
})
