import type { Read } from '../sql/rows.ts'
import type { Database } from './database.ts'
import type { ContextFor, RulesFor } from './store-parts.ts'
import type { Unit } from './unit.ts'

export type Rules = RulesFor<Unit>
export type Context = ContextFor<Unit>

/** Reads what is committed, once the schema is known to be there. `doing` completes the words "Could not". */
export function readerOf({ ready, database }: Context, doing: string, on: Database = database): Read {
  return async (sql) => {
    await ready()
    return on.read(doing, sql)
  }
}
