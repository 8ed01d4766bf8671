/* What Kysely and MikroORM, which is built on it, have in common. */
import { invoke } from './hooks.ts'

/** Sends a statement in a transaction of Kysely. */
export function sendInKysely(trx: unknown, sql: string): Promise<unknown> {
  return invoke(trx, 'executeQuery', {
    sql,
    parameters: [],
    query: { kind: 'RawNode' },
    queryId: { queryId: 'litebus' },
  })
}
