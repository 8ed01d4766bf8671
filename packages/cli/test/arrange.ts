import { silentLogger, uuidV7 } from '@litebus/core'
import { postgresStorage, type PostgresStorage } from '@litebus/storage-postgres'
import { postgres } from '../../../integration-tests/support/services/index.ts'

export interface Database extends AsyncDisposable {
  readonly url: string
  readonly storage: PostgresStorage
  /** Options that every command needs. */
  readonly options: readonly string[]
  /** Parks messages with this code in the inbox, and answers their ids. */
  readonly park: (count: number, code: string) => Promise<readonly string[]>
}

/** A database with a schema, unless a test makes it. */
export async function openDatabase({ isMigrated = true } = {}): Promise<Database> {
  const scope = new AsyncDisposableStack()
  const server = await postgres()
  const schema = 'cli_test'
  const { url } = scope.use(await (isMigrated ? server.migratedDatabase(schema) : server.createDatabase()))
  const storage = scope.use(postgresStorage({ connection: url, schema, listen: false, logger: silentLogger }))
  return {
    url,
    storage,
    options: ['--database', url, '--schema', schema],
    async park(count, code) {
      const ids = Array.from({ length: count }, () => uuidV7())
      const body = Buffer.from('{"card":"4111"}')
      await storage.inbox.append(
        ids.map((id) => ({ id, contractName: 'order-placed', contractVersion: 1, body })),
      )
      const { envelopes } = await storage.inbox.lease({
        owner: 'w',
        limit: count,
        leaseMs: 60_000,
        maxAttempts: 9,
      })
      await storage.inbox.settle(
        envelopes.map(({ lease }) => ({
          kind: 'deadLettered',
          lease,
          category: 'UNKNOWN',
          code,
          text: 'the \u001b[31mwarehouse\u001b[0m is closed',
        })),
      )
      return ids
    },
    [Symbol.asyncDispose]: () => scope.disposeAsync(),
  }
}
