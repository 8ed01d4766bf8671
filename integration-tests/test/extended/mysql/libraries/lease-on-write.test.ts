import { inspect } from 'node:util'
import { describe, expect, it } from '@jest/globals'
import { defineHandler } from '@litebus/core'
import { useShopDatabase } from '../../../../support/mysql-libraries/shop-database.ts'
import { fail, newName, ship, useShop } from '../../../../support/mysql-libraries/shop.ts'
import { libraries } from '../../../../support/mysql-libraries/tested-libraries.ts'
import { ignore, type Work } from '../../../../support/mysql-libraries/tested-library.ts'
import { until } from '../../../../support/services/eventually.ts'
import { describeMysql } from '../../../../support/services/mysql/describe-mysql.ts'

/** The statement of a claim. */
const claim = /update \S+inbox_queue/i

await describeMysql('a send with leaseOnWrite', (server) => {
  const database = useShopDatabase(server)

  describe.each(libraries)('in a transaction of $name', (library) => {
    const runs: (readonly [name: string, attempt: number])[] = []
    const handlers = [
      defineHandler({ contract: ship, handle: (name, { attempt }) => void runs.push([name, attempt]) }),
    ]
    const shop = useShop(database, library, { leaseOnWrite: true, handlers })
    const isIdle = async () =>
      (await shop().query('select 1 from litebus_inbox_queue where line <> 10')).length === 0
    const attemptsOf = (name: string) => runs.filter(([one]) => one === name).map(([, attempt]) => attempt)

    /** Places an order, goes on with `rest`, and waits for all handlers. */
    async function order(rest: (transaction: unknown, name: string) => unknown = ignore) {
      const { transaction, place, stored, wire, claimed } = shop()
      const name = newName()
      wire.requests.length = 0
      const work: Work = async (tx) => {
        await place(tx, name)
        await rest(tx, name)
      }
      const isResolved = await transaction(work).then(
        () => true,
        () => false,
      )
      await until(isIdle)
      const { orders } = await stored(name)
      const hasTried = wire.requests.some((request) => claim.test(request))
      return { isResolved, orders, attempts: attemptsOf(name), isClaimed: claimed.includes(name), hasTried }
    }
    /** The storage may decline a claim at any time, as during a poll. So this repeats an order until it has tried one. */
    async function claimedOrder(rest?: Parameters<typeof order>[0]) {
      let result = await order(rest)
      await until(async () => result.hasTried || (result = await order(rest)).hasTried, { intervalMs: 50 })
      return result
    }
    const once = { isResolved: true, orders: 1, attempts: [1] }
    const nothing = { isResolved: false, orders: 0, attempts: [] }

    it('starts the handler only after the answer to the commit', async () => {
      const { wire, stored } = shop()
      const early: number[] = []
      const result = await claimedOrder((_, name) => {
        void wire.hold(/^commit/i).then(async () => {
          await until(async () => (await stored(name)).orders === 1)
          if (wire.requests.some((request) => claim.test(request))) early.push(...attemptsOf(name))
          wire.release()
        })
      })
      expect({ ...result, early }).toMatchObject({ ...once, isClaimed: true, early: [] })
    })

    it('runs nothing after a rollback or a deadlock', async () => {
      const { deadlock, run } = shop()
      await claimedOrder()
      expect(await order(fail)).toMatchObject(nothing)
      const caught = await order((tx) => deadlock((sql) => run(tx, sql)).catch(ignore))
      expect(caught).toMatchObject({ orders: 0, attempts: [] })
    })

    if (library.savepoints !== 'none')
      it('runs only what a rollback to a savepoint has left', async () => {
        const { nested, place } = shop()
        const [dropped, later] = [newName(), newName()]
        await claimedOrder()
        const result = await order(async (tx) => {
          await nested(tx, (inner) => place(inner, dropped).then(fail)).catch(ignore)
          await place(tx, later)
        })
        expect([result, attemptsOf(dropped), attemptsOf(later)]).toMatchObject([once, [], [1]])
      })

    it('has a whole lease after a transaction of more than a minute', async () => {
      const { transaction, place, run, query, claimed } = shop()
      let name = ''
      const expired: unknown[] = []
      await until(async () => {
        await transaction(async (tx) => {
          // The clock of this session is behind during the send, as if that had been long ago.
          await run(tx, 'set timestamp = unix_timestamp() - 90')
          await place(tx, (name = newName()))
          await run(tx, 'set timestamp = default')
        })
        expired.push(
          ...(await query(
            'select seq from litebus_inbox_queue where state = 0 and place < 1e6 * unix_timestamp()',
          )),
        )
        await until(isIdle)
        return claimed.includes(name)
      })
      expect([attemptsOf(name), expired]).toEqual([[1], []])
    })

    it.each([
      ['before', nothing],
      ['after', { ...once, isResolved: false, isClaimed: false }],
    ] as const)('uses no attempt if the connection breaks %s the commit', async (when, expected) => {
      const result = await claimedOrder(() => {
        shop().wire.cut(/^commit/i, when)
      })
      expect(result).toMatchObject(expected)
    })

    it('fails the commit if its claim is the victim of a deadlock', async () => {
      const { transaction, place, run, deadlock, stored, wire } = shop()
      const gap = 'select 1 from litebus_inbox_queue force index (line) where line = 6 for update'
      let [name, answer] = ['', '']
      await until(async () => {
        await claimedOrder()
        name = newName()
        const worked = Promise.withResolvers<void>()
        let clashing: Promise<unknown> = Promise.resolve()
        const committing = transaction(async (tx) => {
          await place(tx, name)
          wire.requests.length = 0
          const clash = (): Promise<unknown> => (worked.resolve(), committing)
          clashing = deadlock((sql) => run(tx, sql), clash, gap)
          await worked.promise
        }).then(
          () => 'resolved',
          (error: unknown) => inspect(error, { depth: 6 }),
        )
        answer = await committing
        await clashing
        return wire.requests.some((request) => claim.test(request))
      })
      expect(answer).toMatch(/1213|deadlock/iu)
      expect([await stored(name), attemptsOf(name)]).toEqual([{ orders: 0, messages: 0 }, []])
    })
  })
})
