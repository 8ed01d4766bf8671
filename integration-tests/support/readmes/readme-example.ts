import type { InstalledProject } from '../packaging/installed-project.ts'
import type { PostgresService } from '../services/index.ts'
import type { MysqlService } from '../services/services.ts'
import { examplesOf } from './read-examples.ts'

const [example] = await examplesOf(['README.md'])
if (example?.output === undefined) throw new Error('expected an example with output in README.md, found none')
const { code, output } = example

function exampleOf(program: string) {
  return {
    output,
    /** The packages that it imports. */
    imports: program.match(/@litebus\/[\w-]+/g) ?? [],
    /** Runs it on an empty database, and returns what it printed. An install from git has the scope `litebus`. */
    async run(
      project: InstalledProject,
      server: PostgresService | MysqlService,
      scope = '@litebus',
    ): Promise<string> {
      await using database = await server.createDatabase()
      await project.add('readme', program.replaceAll('@litebus/', `${scope}/`))
      return await project.run('readme', { DATABASE_URL: database.url })
    },
  }
}

/** The program in the README. */
export const readmeExample = exampleOf(code)

/** The same program with `mysqlStorage` in place of `postgresStorage`, as the guide to MySQL advises. */
export const readmeExampleOnMysql = exampleOf(
  code
    .replaceAll('postgres', 'mysql')
    .replace('mysqlStorage({', "mysqlStorage({ isolation: 'read committed',"),
)
