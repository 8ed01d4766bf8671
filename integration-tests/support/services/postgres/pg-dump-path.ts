import { delimiter } from 'node:path'
import { runCommand } from '../run-command.ts'
import { postgres, ServiceMissing } from '../services.ts'

/** A PATH whose `pg_dump` accepts the version of the test server. */
export async function pgDumpPath(): Promise<string> {
  const PATH = [process.env.LITEBUS_TEST_PG_CLIENT ?? [], process.env.PATH ?? []].flat().join(delimiter)
  await using database = await (await postgres()).createDatabase()
  await runCommand('pg_dump', [database.url], { env: { PATH } }).catch((cause: unknown) => {
    throw new ServiceMissing('NOT RUN: pg_dump: install one as new as the server, or use .ci/tools', {
      cause,
    })
  })
  return PATH
}
