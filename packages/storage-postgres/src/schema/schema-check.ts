import type { Axis } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import type { Housekeeping } from '../database/housekeeping.ts'
import type { PartitionBinding } from '../partition/binding.ts'
import type { PartitionWatch } from '../partition/watch.ts'
import { hasCitus } from './citus.ts'
import { readInstalled, versionError } from './installed.ts'
import { expectedVersion } from './migrations.ts'
import { refuseSequenceBehind } from './sequences.ts'
import { refuseServer } from './server.ts'
import { literal, type Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'

/** Checks once that this package supports the server, the schema and its sequences. Each check runs on the given connection. */
export interface SchemaCheck {
  /** Rejects if the check fails. Queries only until it has passed. */
  readonly ready: (run: Run) => Promise<void>
  /** Whether the check has passed, so that `ready` sends no query. */
  readonly isReady: () => boolean
  /** Like `ready`, but always queries the database. */
  readonly check: (run: Run) => Promise<void>
  /** Checks only the server and the schema version, which is all that a read needs. */
  readonly migrated: (run?: Run) => Promise<void>
  /** Makes `ready` check again. */
  readonly distrust: () => void
}

interface SchemaCheckParts {
  readonly database: Database
  readonly housekeeping: Housekeeping
  readonly names: Names
  readonly watch: PartitionWatch
  readonly binding: PartitionBinding
  readonly citus: { readonly found: () => unknown }
  /** The check records here on which server it has compared the sequences with the rows. */
  readonly checkedServers: Record<Axis, string>
}

export function createSchemaCheck({
  database,
  housekeeping,
  names,
  watch,
  binding,
  citus,
  checkedServers,
}: SchemaCheckParts): SchemaCheck {
  let checked = false
  let isMigrated = false
  const checkVersion = async (run: Run): Promise<void> => {
    await refuseServer(run)
    const error = versionError(await readInstalled(run, names, watch), expectedVersion, names)
    if (error !== undefined) throw error
    isMigrated = true
  }
  const checkAll = async (run: Run): Promise<void> => {
    await checkVersion(run)
    // If the database is read-only, as a former primary is after a failover, this query calls `nextval` to
    // provoke a read-only error. The store closes a connection that has had such an error, so that its
    // replacement can reach the new primary. Without the error, the connection could stay on the former primary
    // for as long as it is used.
    const [row] = await run(
      `select current_setting('default_transaction_isolation'),
        case when current_setting('transaction_read_only') = 'on' then nextval(${literal(names.dedupGeneration)}::regclass)::text end,
        ${hasCitus} as has_citus`,
      [],
    )
    if (watch.hasSeen()) await binding.refuseUnbound(run)
    if (row?.[0] !== 'read committed') database.expectOtherIsolation()
    // If the server has Citus, the Citus check starts in the background. It is not awaited, because `run` may
    // be in a transaction of the application, which can hold locks or the last connection that the check
    // needs.
    if (row?.[2] === 'true') void citus.found()
    const server = await refuseSequenceBehind(run, [names.inbox, names.outbox])
    Object.assign(checkedServers, { inbox: server, outbox: server })
  }
  const check = async (run: Run): Promise<void> => {
    try {
      await checkAll(run)
      checked = true
    } catch (error) {
      checked = false
      throw error
    }
  }
  /**
   * Checks the version of the schema. Unlike `ready`, it reads no sequence, so it also passes on a standby,
   * and for a role that can only `select` from the tables.
   */
  const migrated = async (run?: Run): Promise<void> => {
    if (!isMigrated)
      await checkVersion(
        run ?? ((text, values) => housekeeping.database.read('read the schema', text, values)),
      )
  }
  return {
    check,
    migrated,
    async ready(run) {
      if (!checked) await check(run)
    },
    isReady: () => checked,
    distrust() {
      checked = false
    },
  }
}
