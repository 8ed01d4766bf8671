import { memoryStorage } from '@litebus/storage-memory'
import type { Provider } from '@nestjs/common'
import { Test } from '@nestjs/testing'
import type { TransactionalAdapter } from '@nestjs-cls/transactional'
import { LiteBusModule, type LiteBusModuleOptions, type TransactionHostLike } from '../src/index.ts'
import { withTestBus } from '../src/testing.ts'
import { invoiced, start } from './fixture.ts'

// Jest lets these CommonJS packages require Nest only after it has been evaluated.
const { ClsPluginTransactional, Propagation, Transactional, TransactionHost } =
  await import('@nestjs-cls/transactional')
const { ClsModule } = await import('nestjs-cls')

/** An application whose `TransactionHost` opens transactions of a storage in memory. */
export function application(providers: Provider[], { options = {}, isForeign = false } = {}) {
  const storage = memoryStorage()
  const adapter: TransactionalAdapter<unknown, object, object> = {
    connection: storage,
    optionsFactory: () => ({
      getFallbackInstance: () => ({}),
      wrapWithTransaction: (_, work, setTransaction) =>
        storage.transaction(async (transaction) => {
          setTransaction(isForeign ? {} : transaction)
          await work()
        }),
    }),
  }
  const imports = [
    ClsModule.forRoot({ global: true, plugins: [new ClsPluginTransactional({ adapter })] }),
    LiteBusModule.forRootAsync({
      inject: [TransactionHost],
      useFactory: (transactionHost: TransactionHostLike): LiteBusModuleOptions => ({
        storage,
        transactionHost,
        sends: [invoiced],
        ...options,
      }),
    }),
  ]
  const builder = Test.createTestingModule({ imports, providers })
  return { builder, storage, start: () => start(withTestBus(builder, { storage })) }
}

export { ClsModule, ClsPluginTransactional, Propagation, Transactional, TransactionHost }
