import { uuidV7 } from '@litebus/core/internal'
import {
  testDatabase,
  type DatabaseKind,
  type DatabaseOfKind,
  type DatabaseStorage,
} from '../../../integration-tests/support/storages/test-database.ts'

export interface Database extends DatabaseOfKind {
  readonly storage: DatabaseStorage
  /** Options that every command needs. */
  readonly options: readonly string[]
  /** Parks messages with this code in the inbox, and answers their ids. */
  readonly park: (count: number, code: string) => Promise<readonly string[]>
}

/** A database with a schema, unless a test makes it. */
export async function openDatabase(
  kind: DatabaseKind = 'PostgreSQL',
  { isMigrated = true } = {},
): Promise<Database> {
  const database = await testDatabase(kind, 'cli_test', { isMigrated })
  const storage = database.openTables()
  return {
    ...database,
    storage,
    options: database.flags,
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
  }
}
