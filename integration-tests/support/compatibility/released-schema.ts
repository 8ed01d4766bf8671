import type pg from 'pg'
import { onSources } from '../processes/on-sources.ts'
import { runCommand } from '../services/run-command.ts'
import { checkOutRelease, previousRelease, releases } from './release-checkout.ts'

/** The release that has brought each version of the schema, starting with version 1. */
const releaseOfVersion = [...Object.values(releases).slice(0, 8), releases.thirteenth, releases.fourteenth]

/** The released versions of the schema. */
export const releasedVersions: readonly number[] = releaseOfVersion.map((_, index) => index + 1)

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
    version === 'previous' ? previousRelease : String(releaseOfVersion[version - 1]),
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
