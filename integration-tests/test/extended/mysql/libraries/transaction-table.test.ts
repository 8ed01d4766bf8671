import { describe, expect, it } from '@jest/globals'
import { defineHandler } from '@litebus/core'
import { useShopDatabase } from '../../../../support/mysql-libraries/shop-database.ts'
import { ship, useShop } from '../../../../support/mysql-libraries/shop.ts'
import { transactionStyles } from '../../../../support/mysql-libraries/tested-libraries.ts'
import { ends, moments, play, type End } from '../../../../support/mysql-libraries/transaction-table.ts'
import { describeWithServices } from '../../../../support/services/describe-with-services.ts'

await describeWithServices('a message exists exactly if its order does', ['mysql'], ({ mysql }) => {
  const database = useShopDatabase(mysql)

  const variants = [false, true].flatMap((leaseOnWrite) =>
    transactionStyles.map((library) => ({ library, leaseOnWrite })),
  )

  describe.each(variants)(
    'with $library.name and leaseOnWrite: $leaseOnWrite',
    ({ library, leaseOnWrite }) => {
      const handled: string[] = []
      const handlers = [defineHandler({ contract: ship, handle: (name) => void handled.push(name) })]
      const shop = useShop(database, library, leaseOnWrite ? { leaseOnWrite, handlers } : {})
      const possible = Object.keys(ends).filter(
        (end) => library.savepoints !== 'none' || !end.includes('savepoint'),
      )

      it.each(possible as End[])('at each moment around a %s', async (end) => {
        const wrong: string[] = []
        for (const [title, moment] of Object.entries(moments))
          for (const fault of await play(shop(), end, moment)) wrong.push(`${title}: ${fault}`)

        // Neither the handle nor the connection distinguishes this send from a correct one of the outer transaction.
        const isBlind = library.savepoints === 'byHand' && end === 'rollback to a savepoint'
        expect(wrong).toEqual(isBlind ? ['after the end: stored without its order'] : [])
      })

      if (leaseOnWrite)
        it('has claimed messages, and has handled each stored one once', async () => {
          await shop().bus.drain()
          expect(shop().claimed).not.toEqual([])
          expect(handled).toEqual([...new Set(handled)])
          for (const name of handled) expect((await shop().stored(name)).messages).toBe(1)
          expect(
            await shop().query('select seq from litebus_inbox_queue where state <> 4 or attempts <> 1'),
          ).toEqual([])
        })
    },
  )
})
