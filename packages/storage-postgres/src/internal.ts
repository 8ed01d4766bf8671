/* What `@litebus/storage-citus` builds on. It is not meant for applications. Names are only added within a major version. */
export { clientConfig, connectionFault } from './connection.ts'
export { statement, type Row, type Run, type StatementResult } from './database/statement.ts'
export { sqlStateOf, translateError } from './database/translate-error.ts'
export { movableStorage, type Placement } from './postgres-storage.ts'
export { movableUpgrade, schemaSource, tablesAfter, type SchemaSource } from './schema/source.ts'
export { literal, quote, type Relocations } from './schema/names.ts'
export { schemaOfService } from './service/ownership.ts'
export { type ListenerClient } from './signal/listener.ts'
