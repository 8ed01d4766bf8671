import { describe, expect, it } from '@jest/globals'
import { useShopDatabase } from '../../../../support/mysql-libraries/shop-database.ts'
import { useShop } from '../../../../support/mysql-libraries/shop.ts'
import { transactionStyles } from '../../../../support/mysql-libraries/tested-libraries.ts'
import { ends, moments, play, type End } from '../../../../support/mysql-libraries/transaction-table.ts'
import { describeWithServices } from '../../../../support/services/describe-with-services.ts'

await describeWithServices('a message exists exactly if its order does', ['mysql'], ({ mysql }) => {
  const database = useShopDatabase(mysql)

  describe.each(transactionStyles)('with $name', (library) => {
    const shop = useShop(database, library)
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
  })
})
