import { expect, it } from '@jest/globals'
import { reject } from '@litebus/core'
import { Inject } from '@nestjs/common'
import { Test } from '@nestjs/testing'
import type { TransactionalAdapter } from '@nestjs-cls/transactional'
import { describeMysql } from '../../../../integration-tests/support/services/mysql/describe-mysql.ts'
import { queryMysql } from '../../../../integration-tests/support/services/mysql/query-mysql.ts'
import { eventually } from '../../../../integration-tests/support/services/eventually.ts'
import { openTypeOrm, type TypeOrm } from '../../../../integration-tests/support/storages/mysql-typeorm.ts'
import { LiteBusModule, LiteBusService, OnMessage, type TransactionHostLike } from '../../src/index.ts'
import { placed, start, type Order } from '../fixture.ts'
import { ClsModule, ClsPluginTransactional, Transactional, TransactionHost } from '../host-application.ts'

class Shop {
  @Inject(LiteBusService) bus!: LiteBusService
  @Inject(TransactionHost) host!: { readonly tx: TypeOrm['dataSource']['manager'] }

  @Transactional()
  async place(id: string) {
    await this.host.tx.query('insert into entries values (?)', [`order ${id}`])
    await this.bus.send(placed, { id })
    if (id === 'undone') throw new Error('undone')
  }

  @OnMessage(placed, { transactional: true })
  async invoice({ id }: Order) {
    await this.host.tx.query('insert into entries values (?)', [`invoice ${id}`])
    return id === 'rejected' ? reject({ code: 'BAD' }) : undefined
  }
}

await describeMysql('nestjs-cls with TypeORM', (server) => {
  it('commits rows together with their sends, and with the completion of their message', async () => {
    await using database = await server.migratedDatabase()
    await queryMysql(database.url, 'create table entries (name varchar(40) primary key)')
    await using orm = await openTypeOrm(database.url)
    const adapter: TransactionalAdapter<unknown, object, object> = {
      connection: orm.dataSource,
      optionsFactory: () => ({
        getFallbackInstance: () => orm.dataSource.manager,
        wrapWithTransaction: (_, work, setTransaction) =>
          orm.dataSource.transaction((manager) => {
            setTransaction(manager)
            return work()
          }),
      }),
    }
    const imports = [
      ClsModule.forRoot({ global: true, plugins: [new ClsPluginTransactional({ adapter })] }),
      LiteBusModule.forRootAsync({
        inject: [TransactionHost],
        useFactory: (transactionHost: TransactionHostLike) => ({ storage: orm.storage, transactionHost }),
      }),
    ]
    await using app = await start(Test.createTestingModule({ imports, providers: [Shop] }))
    await expect(app.get(Shop).place('undone')).rejects.toThrow('undone')
    await app.get(Shop).place('rejected')
    await app.get(Shop).place('paid')
    await eventually(
      async () => {
        const { records } = await orm.storage.inbox.query({})
        expect(records.map(({ state }) => state)).toEqual(['parked', 'succeeded'])
      },
      { expectation: 'both messages have ended' },
    )
    expect(await queryMysql(database.url, 'select name from entries order by name')).toEqual(
      ['invoice paid', 'order paid', 'order rejected'].map((name) => ({ name })),
    )
  })
})
