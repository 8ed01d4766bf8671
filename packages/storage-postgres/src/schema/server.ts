import { StoreUnavailableError } from '@litebus/core'
import type { Run } from '../sql/statement.ts'

/** The oldest PostgreSQL version that has all required features. */
const oldestVersion = 15

/** Databases that identify as PostgreSQL but lack its advisory locks, notifications or snapshots. */
const lookalikes = [
  { name: 'CockroachDB', pattern: /CockroachDB/i },
  { name: 'YugabyteDB', pattern: /-YB-|Yugabyte/i },
]

/** What a server says about itself. */
interface ServerFacts {
  /** Answer of `version()`. */
  readonly version: string
  /** `server_version_num`. */
  readonly versionNumber: number
  readonly encoding: string
}

/**
 * Why a server is unsupported, if it is. In an encoding other than UTF-8 it would reject some messages, or miss their
 * duplicates.
 */
function serverFault({ version, versionNumber, encoding }: ServerFacts): string | undefined {
  const lookalike = lookalikes.find(({ pattern }) => pattern.test(version))
  if (lookalike !== undefined) {
    return `expected PostgreSQL ${String(oldestVersion)} or later, found ${lookalike.name}, which is not supported`
  }
  if (!(versionNumber >= oldestVersion * 10_000)) {
    return `expected PostgreSQL ${String(oldestVersion)} or later, found ${/^\S+ \S+/.exec(version)?.[0] ?? version}: update the server`
  }
  return encoding === 'UTF8'
    ? undefined
    : `expected a database in encoding UTF8, found ${encoding}: create one with encoding 'UTF8' template template0`
}

/**
 * Checks the server's product, version and encoding.
 *
 * @throws StoreUnavailableError when the server is not supported.
 */
export async function refuseServer(run: Run): Promise<void> {
  const [row] = await run(
    `select version() as version, current_setting('server_version_num') as number,
      current_setting('server_encoding') as encoding`,
    [],
  )
  const [version, versionNumber, encoding] = row ?? []
  const fault = serverFault({
    version: version ?? 'none',
    versionNumber: Number(versionNumber),
    encoding: encoding ?? 'none',
  })
  if (fault !== undefined) throw new StoreUnavailableError(fault)
}
