import type pg from 'pg'
import { onSources } from '../processes/on-sources.ts'
import { runCommand } from '../services/run-command.ts'
import { checkOutRelease, previousRelease, releases } from './release-checkout.ts'

/** The released versions of the schema. Each of the first eight releases has brought one, and the later ones none. */
export const releasedVersions: readonly number[] = [1, 2, 3, 4, 5, 6, 7, 8]

/** An installation, and a pool with the connection string and role for it. */
interface Installation {
  readonly pool: pg.Pool
  readonly schema?: string
  readonly tablePrefix?: string
}

/** Runs code on the packages that released a version of the schema, or on those of the previous release, with their `storage`, and returns what it prints. */
export async function withReleasedStorage(
  version: number | 'previous',
  { pool, ...place }: Installation,
  code: string,
): Promise<string> {
  const release = await checkOutRelease(
    version === 'previous' ? previousRelease : String(Object.values(releases)[version - 1]),
  )
  const { connectionString, options } = pool.options
  const program = `
    import { postgresStorage } from '@litebus/storage-postgres'
    import pg from 'pg'
    const pool = new pg.Pool(${JSON.stringify({ connectionString, options })})
    const storage = postgresStorage({ pool, listen: false, ...${JSON.stringify(place)} })
    ${code}
    await storage.close()
    await pool.end()`
  return runCommand(process.execPath, [...onSources, '--input-type=module', '--eval', program], {
    cwd: release.folder,
  })
}

/** Migrates with the packages that released a version of the schema. */
export async function migrateToRelease(
  version: number | 'previous',
  installation: Installation,
): Promise<void> {
  await withReleasedStorage(version, installation, 'await storage.schema.migrate()')
}
