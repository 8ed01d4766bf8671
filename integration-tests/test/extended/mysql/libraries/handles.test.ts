import { describe } from '@jest/globals'
import { mysqlStorage } from '@litebus/storage-mysql'
import { testHandles } from '../../../../support/libraries/handle-suite.ts'
import { useShopDatabase } from '../../../../support/mysql-libraries/shop-database.ts'
import { transactionStyles } from '../../../../support/mysql-libraries/tested-libraries.ts'
import { describeMysql } from '../../../../support/services/mysql/describe-mysql.ts'

await describeMysql('the methods of a transaction', (server) => {
  describe.each(transactionStyles)('$name', ({ name, open }) => {
    const database = useShopDatabase(server)
    testHandles(name, async (scope) => {
      const { url } = database()
      const opened = scope.adopt(await open(url, 4), ({ close }) => close())
      const storage = opened.storage(mysqlStorage({ connection: url, isolation: 'read committed' }))
      return { ...opened, storage, rowOf: (order) => ({ name: order }) }
    })
  })
})
