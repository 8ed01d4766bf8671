import type { Logger } from '@litebus/core'
import { errorFields } from '@litebus/core/adapter'
import type { OwnConnection } from '../pool/own-connection.ts'
import type { Row } from '../sql/statement.ts'

/**
 * Ends the sessions of transactions whose connection broke. The server may not notice, as behind a load balancer that has
 * forgotten the connection, and would keep their locks.
 */
export interface Orphans {
  /** Runs a transaction, and remembers its session if the connection breaks. */
  watch<T>(connection: OwnConnection, transaction: () => Promise<T>): Promise<T>
  /** Ends the remembered sessions through another connection; undefined if there are none. */
  end(connection: OwnConnection): Promise<void> | undefined
}

const maxOrphans = 1000
/** Process ids are reused, so a session is identified by its start too. */
const startedAt = 'extract(epoch from backend_start)::text'
/** Undefined behind a pooler, which gives the session to other clients, and reports a process id of its own making. */
const sessions = new WeakMap<object, Row | undefined>()

/** Starts with no orphans. */
export function createOrphans(logger: Logger): Orphans {
  const orphans: Row[] = []
  /** A role may lack the privileges for this, which must not fail the work that the connection was taken for. */
  const tryRun = async (connection: OwnConnection, text: string, values: Row): Promise<Row | undefined> => {
    try {
      return (await connection.run(text, values)).rows[0]
    } catch (error) {
      if (connection.isBroken()) throw error
      logger.warn(
        'the transaction of a broken connection may keep its locks: let the role execute pg_stat_get_activity and pg_terminate_backend',
        errorFields(error),
      )
      return undefined
    }
  }
  const endAll = async (connection: OwnConnection): Promise<void> => {
    for (let session = orphans.pop(); session !== undefined; session = orphans.pop()) {
      try {
        // Interrupting the wait for a standby would expose a commit that is not replicated.
        await tryRun(
          connection,
          `select pg_terminate_backend(pid)::text from pg_stat_get_activity($1::integer)
          where ${startedAt} = $2 and wait_event is distinct from 'SyncRep'`,
          session,
        )
      } catch (error) {
        orphans.push(session)
        throw error
      }
    }
  }
  return {
    async watch(connection, transaction) {
      const { client } = connection
      const { processID } = client as { readonly processID?: unknown }
      // Not within the transaction: after a query, the application could no longer set its isolation level.
      if (typeof processID === 'number' && !sessions.has(client)) {
        const text = `select pid::text, ${startedAt} from pg_stat_get_activity(pg_backend_pid()) where pid::text = $1`
        sessions.set(client, await tryRun(connection, text, [String(processID)]))
      }
      const session = sessions.get(client)
      connection.onBroken(() => {
        if (session !== undefined && orphans.length < maxOrphans) orphans.push(session)
      })
      return transaction()
    },
    end: (connection) => (orphans.length === 0 ? undefined : endAll(connection)),
  }
}
