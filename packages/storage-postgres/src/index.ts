export {
  type PostgresPool,
  type PostgresPoolClient,
  type PostgresQuery,
  type PostgresResult,
  type PostgresTransaction,
} from './sql/postgres-client.ts'
export { type PostgresConnection } from './pool/connection-config.ts'
export type { PostgresStorageOptions } from './options.ts'
export { postgresStorage } from './postgres-storage.ts'
export type { PostgresStorage } from './storage-type.ts'
export { trackTransactions } from './transaction/track-transactions.ts'
export { type MigrateOptions, type SchemaManager, type SchemaValidation } from './schema/schema-manager.ts'
