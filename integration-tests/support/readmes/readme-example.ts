import type { InstalledProject } from '../packaging/installed-project.ts'
import type { PostgresService } from '../services/index.ts'
import { examplesOf } from './read-examples.ts'

const [example] = await examplesOf(['README.md'])
if (example?.output === undefined) throw new Error('expected an example with output in README.md, found none')
const { code, output } = example

/** The program in the README. */
export const readmeExample = {
  output,
  /** The packages that it imports. */
  imports: code.match(/@litebus\/[\w-]+/g) ?? [],
  /** Runs it on an empty database, and returns what it printed. An install from git has the scope `litebus`. */
  async run(project: InstalledProject, postgres: PostgresService, scope = '@litebus'): Promise<string> {
    await using database = await postgres.createDatabase()
    await project.add('readme', code.replaceAll('@litebus/', `${scope}/`))
    return await project.run('readme', { DATABASE_URL: database.url })
  },
}
