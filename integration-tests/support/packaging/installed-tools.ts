/* Runs the console and the CLI of an installed project. */
import { writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { documentOf, handlerOf } from '../contracts/check-documents.ts'
import type { PostgresService } from '../services/index.ts'
import { runCommand } from '../services/run-command.ts'
import { consoleProgram } from './console-program.ts'
import type { InstalledProject } from './installed-project.ts'

export const oldestNode = join(
  dirname(createRequire(import.meta.url).resolve('node-oldest/package.json')),
  'bin/node',
)

/** Serves the console from the ESM and the CommonJS build, on the oldest Node that is supported. */
export async function serveConsoleFrom(
  { folder }: InstalledProject,
  scope: string,
): Promise<readonly string[]> {
  const run = (load: string, ...flags: readonly string[]): Promise<string> =>
    runCommand(oldestNode, [...flags, '--eval', consoleProgram(load, scope)], { cwd: folder })
  return [
    await run('await import', '--input-type=module'),
    await run('require', '--input-type=commonjs', '--no-require-module'),
  ]
}

/** Runs the command that loads WebAssembly. */
export async function checkContracts({ folder }: InstalledProject): Promise<string> {
  const file = join(folder, 'billing.json')
  await writeFile(
    file,
    JSON.stringify(documentOf('billing', { handlers: [handlerOf({ name: 'bill', version: 1 })] })),
  )
  return runCommand(oldestNode, [join(folder, 'node_modules/.bin/litebus'), 'contracts', file])
}

/** Runs the installed command on the oldest Node that is supported. */
export async function listDeadLetters(
  { folder }: InstalledProject,
  server: Pick<PostgresService, 'createDatabase'>,
): Promise<string> {
  await using database = await server.createDatabase()
  const litebus = [join(folder, 'node_modules/.bin/litebus'), '--database', database.url]
  await runCommand(oldestNode, [...litebus, 'migrate'])
  return await runCommand(oldestNode, [...litebus, 'dead-letters', 'groups'])
}

const releaseModule = `
import { createBus, defineWorkflow } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineJob } from '@litebus/core'

const contract = defineJob({ name: 'checkout', version: 1 })
const handlers = [defineWorkflow({ contract, handle: (_, { sleep }) => sleep('packing', 3_600_000) })]
const deployed = await createTestBus({ handlers })
await deployed.deliver(contract, 1)
export const bus = createBus({ storage: deployed.storage, handlers })
`

/** Runs the command that loads the bus of the application. */
export async function checkWorkflowsOf({ folder }: InstalledProject): Promise<string> {
  await writeFile(join(folder, 'release.mjs'), releaseModule)
  return runCommand(
    oldestNode,
    [join(folder, 'node_modules/.bin/litebus'), 'check-workflows', 'release.mjs'],
    {
      cwd: folder,
    },
  )
}
