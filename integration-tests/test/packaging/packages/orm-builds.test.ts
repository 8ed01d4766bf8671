import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, describe, expect, test } from '@jest/globals'
import { build, type BuildOptions } from 'esbuild'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { queryMysql } from '../../../support/services/mysql/query-mysql.ts'
import { runCommand } from '../../../support/services/run-command.ts'

const root = fileURLToPath(new URL('../../..', import.meta.url))
// From this folder, a build finds the built packages and the libraries that it has left out.
const cache = join(root, 'node_modules/.cache')
await mkdir(cache, { recursive: true })
const work = await mkdtemp(join(cache, 'orm-builds-'))
afterAll(() => rm(work, { recursive: true, force: true }))

/** The drivers of other databases, which ORMs load on demand, and Prisma's runtime, which loads its own files. */
const external = [
  ...[
    'better-sqlite3',
    'sqlite3',
    'mysql',
    'oracledb',
    'tedious',
    'pg-query-stream',
    'pg-hstore',
    'pg-native',
  ],
  '@prisma/client',
]
const banner = {
  js: "import { createRequire as requireOf } from 'module'; const require = requireOf(import.meta.url);",
}

const builds: readonly [string, string, BuildOptions][] = [
  ['CommonJS', 'plain.cjs', { format: 'cjs', packages: 'external' }],
  ['a minified bundle of CommonJS', 'bundle.cjs', { format: 'cjs', external, minify: true }],
  ['a bundle of ES modules', 'bundle.mjs', { format: 'esm', external, banner }],
]

await describeWithServices('an application with an ORM', ['postgres', 'mysql'], (services) => {
  describe.each(builds)('built as %s', (_, file, options) => {
    /** Returns the number of libraries, and the results that are not as expected. */
    async function placeOrders(url: string) {
      const outfile = join(work, file)
      const entryPoints = [join(root, 'fixtures/workers/place-orders.ts')]
      await build({
        entryPoints,
        outfile,
        bundle: true,
        platform: 'node',
        target: 'node26',
        logLevel: 'error',
        ...options,
      })
      const output = await runCommand(process.execPath, [outfile, url], { env: {}, timeoutMs: 200_000 })
      const results = output
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line) as { name: string; shipped: string })
      const expectedOf = (name: string) =>
        /Kysely|mysql2/u.test(name) ? 'twice,twice,next' : 'twice,twice,next,before,outer'
      return {
        libraries: results.length,
        wrong: results.filter(({ name, shipped }) => shipped !== expectedOf(name)),
      }
    }

    test('ships exactly its committed orders on PostgreSQL', async () => {
      await using database = await services.postgres.migratedDatabase()
      const pool = new pg.Pool({ connectionString: database.url })
      await pool.query('create table orders (id text primary key)').finally(() => pool.end())
      expect(await placeOrders(database.url)).toEqual({ libraries: 10, wrong: [] })
    }, 300_000)

    test('ships exactly its committed orders on MySQL', async () => {
      await using database = await services.mysql.migratedDatabase()
      await queryMysql(
        database.url,
        'create table orders (id int primary key auto_increment, name varchar(64))',
      )
      expect(await placeOrders(database.url)).toEqual({ libraries: 8, wrong: [] })
    }, 300_000)
  })
})
