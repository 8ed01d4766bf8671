import { createBus, type BusOptions } from '@litebus/bus'
import { silentLogger } from '@litebus/core'
import { mysqlStorage, type MysqlStorageOptions } from '@litebus/storage-mysql'
import { queryMysql } from '../services/mysql/query-mysql.ts'
import type { TestedLibrary } from './tested-library.ts'

export interface ApplicationOptions extends Partial<BusOptions<unknown>> {
  /** The size of the library's pool. */
  readonly size?: number
  /** The address for the library, if it is not that of the storage. */
  readonly through?: string
  readonly ofStorage?: Partial<MysqlStorageOptions>
}

/** Starts a bus on a library for one test, without the messages and subscriptions of earlier tests. `log` has its warnings and errors, each with its fields. */
export async function startApplication(
  url: string,
  library: TestedLibrary,
  { size, through = url, ofStorage, ...ofBus }: ApplicationOptions,
) {
  await queryMysql(url, 'delete from litebus_inbox_queue; delete from litebus_subscription')
  await using scope = new AsyncDisposableStack()
  const log: string[] = []
  const keep = (...line: unknown[]): void => void log.push(JSON.stringify(line))
  const opened = scope.adopt(await library.open(through, size), ({ close }) => close())
  const storage = opened.storage(mysqlStorage({ connection: url, isolation: 'read committed', ...ofStorage }))
  const bus = scope.use(
    createBus({ storage, logger: { ...silentLogger, warn: keep, error: keep }, ...ofBus }),
  )
  await bus.start()
  const kept = scope.move()
  return { ...opened, storage, bus, log, [Symbol.asyncDispose]: () => kept.disposeAsync() }
}
