import { describe } from '@jest/globals'
import { mysqlStorage } from '@litebus/storage-mysql'
import { testOrders } from '../../../../support/libraries/order-suite.ts'
import { useShopDatabase } from '../../../../support/mysql-libraries/shop-database.ts'
import { transactionStyles } from '../../../../support/mysql-libraries/tested-libraries.ts'
import { describeMysql } from '../../../../support/services/mysql/describe-mysql.ts'

await describeMysql('orders', (server) => {
  const database = useShopDatabase(server)

  describe.each(transactionStyles)('with $name', ({ open, savepoints }) => {
    testOrders({
      hasSavepoints: savepoints === 'callbacks',
      waits: false,
      async open(scope) {
        const { url } = database()
        const library = scope.adopt(await open(url, 4), ({ close }) => close())
        const storage = library.storage(mysqlStorage({ connection: url, isolation: 'read committed' }))
        return [library, storage]
      },
    })
  })
})
