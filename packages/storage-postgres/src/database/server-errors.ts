import { sqlStateOf } from '../errors/translate-error.ts'
import type { PostgresTransaction } from '../sql/postgres-client.ts'

/** What the server has answered on one connection, to any statement: of the store, the application, an ORM or a cursor. */
export interface ServerErrors {
  /** Whether it has refused a write, as the former primary does after a failover. */
  isReadOnly: boolean
  /** The last deadlock or lock timeout. */
  lockConflict: Error | undefined
  /** Records an error. Needed only for clients that do not expose their protocol connection, such as that of `pg-native`. */
  readonly record: (error: unknown) => void
}

/** By connection, since a pool may wrap its clients anew for each use. */
const followed = new WeakMap<object, ServerErrors>()

/** The errors of a pooled client, from the first call on. */
export function serverErrorsOf(client: PostgresTransaction): ServerErrors {
  const { connection } = client as { readonly connection?: Partial<NodeJS.EventEmitter> }
  const known = followed.get(connection ?? client)
  if (known !== undefined) return known
  const errors: ServerErrors = {
    isReadOnly: false,
    lockConflict: undefined,
    record(error) {
      const state = sqlStateOf(error)
      if (state === '25006') errors.isReadOnly = true
      else if (state === '40P01' || state === '55P03') errors.lockConflict = error as Error
    },
  }
  connection?.prependListener?.('errorMessage', errors.record)
  followed.set(connection ?? client, errors)
  return errors
}
