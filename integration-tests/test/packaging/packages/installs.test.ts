import { mkdir, mkdtemp, writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { documentOf, handlerOf } from '../../../support/contracts/check-documents.ts'
import { busProgram, entryPointsProgram } from '../../../support/packaging/installed-programs.ts'
import { consoleProgram, consoleOutput } from '../../../support/packaging/console-program.ts'
import {
  createInstalledProject,
  sendThrough,
  type InstalledProject,
} from '../../../support/packaging/installed-project.ts'
import { memoryPlace, transportOf } from '../../../support/packaging/open-place.ts'
import { builtPackages, writeTarballs } from '../../../support/packaging/pack-packages.ts'
import { removeProjects } from '../../../support/packaging/remove-projects.ts'
import { snapshotRepository } from '../../../support/packaging/snapshot-repository.ts'
import { readQuickStart, runQuickStart } from '../../../support/readmes/quick-start.ts'
import { readmeExample } from '../../../support/readmes/readme-example.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { runCommand } from '../../../support/services/run-command.ts'
import { describeTransports } from '../../../support/transports/describe-transports.ts'
import { testedTransports } from '../../../support/transports/tested-transports.ts'

const node22 = join(dirname(createRequire(import.meta.url).resolve('node-22/package.json')), 'bin/node')

let work: string
/** Has all packages from their tarballs, or as `release:publish` selects them for the tests of "installed packages". */
let project: InstalledProject

beforeAll(async () => {
  work = await mkdtemp(join(tmpdir(), 'litebus-installs-'))
  const selected = process.env['LITEBUS_TEST_INSTALL']
  const packages =
    selected === undefined ? await writeTarballs(join(work, 'tarballs')) : (JSON.parse(selected) as string[])
  project = await createInstalledProject(join(work, 'from-tarballs'), [...packages, 'pg', 'amqplib'])
}, 360_000)
afterAll(() => {
  removeProjects(work)
})

/** Serves the console from the ESM and the CommonJS build, on the oldest Node that is supported. */
async function serveConsoleFrom({ folder }: InstalledProject, scope: string): Promise<readonly string[]> {
  const run = (load: string, ...flags: readonly string[]): Promise<string> =>
    runCommand(node22, [...flags, '--eval', consoleProgram(load, scope)], { cwd: folder })
  return [
    await run('await import', '--input-type=module'),
    await run('require', '--input-type=commonjs', '--no-experimental-require-module'),
  ]
}

/** Runs the command that loads WebAssembly. */
async function checkContracts({ folder }: InstalledProject): Promise<string> {
  const file = join(folder, 'billing.json')
  await writeFile(
    file,
    JSON.stringify(documentOf('billing', { handlers: [handlerOf({ name: 'bill', version: 1 })] })),
  )
  return runCommand(node22, [join(folder, 'node_modules/.bin/litebus'), 'contracts', file])
}

await describeWithServices('the quick start', ['postgres', 'rabbitmq'], (services) => {
  /** Runs the installed command on the oldest Node that is supported. */
  async function listDeadLetters({ folder }: InstalledProject): Promise<string> {
    await using database = await services.postgres.createDatabase()
    const litebus = [join(folder, 'node_modules/.bin/litebus'), '--database', database.url]
    await runCommand(node22, [...litebus, 'migrate'])
    return await runCommand(node22, [...litebus, 'dead-letters', 'groups'])
  }

  test('runs on an install from git, with an entry point for each package', async () => {
    const repository = join(work, 'repository')
    await mkdir(repository)
    await snapshotRepository(repository)
    const fromGit = await createInstalledProject(join(work, 'from-git'), [
      '--allow-git=root',
      `git+file://${repository}`,
      'pg',
      'amqplib',
      'kafkajs',
      '@aws-sdk/client-sqs',
      '@azure/service-bus',
      '@opentelemetry/api',
      '@nestjs/common',
      '@nestjs/core',
    ])
    const names = (await builtPackages()).map((name) => name.replace('@litebus/', 'litebus/'))
    await fromGit.add('load-all', names.map((name) => `import '${name}'\n`).join(''))
    await fromGit.run('load-all', {})
    expect(await listDeadLetters(fromGit)).toBe('No dead letters.\n')
    await expect(checkContracts(fromGit)).rejects.toThrow('npm install jsoncompat')
    expect(await serveConsoleFrom(fromGit, 'litebus')).toEqual([consoleOutput, consoleOutput])
    const code = (await readQuickStart()).replaceAll('@litebus/', 'litebus/')
    expect(await runQuickStart(code, fromGit, services)).toEqual(['7'])
    expect(await readmeExample.run(fromGit, services.postgres, 'litebus')).toContain(readmeExample.output)
  }, 1_200_000)

  test('runs unchanged on the tarballs of all packages', async () => {
    expect(await runQuickStart(await readQuickStart(), project, services)).toEqual(['7'])
    expect(await readmeExample.run(project, services.postgres)).toContain(readmeExample.output)
    expect(await checkContracts(project)).toContain('Conflicts: 0')
    expect(await listDeadLetters(project)).toBe('No dead letters.\n')
  }, 60_000)
})

describe('installed packages', () => {
  test('can be imported by every entry point', async () => {
    await project.add('entry-points', entryPointsProgram)
    expect(await project.run('entry-points', {})).toContain('@litebus/core/internal\n')
  }, 60_000)

  test('pass an event through a bus', async () => {
    await project.add('bus', busProgram)
    expect(await project.run('bus', {})).toBe('handled\n')
  })

  test('serve the console with its charts and assets', async () => {
    expect(await serveConsoleFrom(project, '@litebus')).toEqual([consoleOutput, consoleOutput])
  })

  test.each(['esm', 'cjs'] as const)('pass a message through memory, as %s', async (format) => {
    const sent = sendThrough(project.folder, {
      format,
      storage: 'storage-memory',
      transports: ['transport-memory'],
      places: [memoryPlace],
    })
    await expect(sent).resolves.toBeUndefined()
  })
})

const remote = testedTransports.filter(({ remote, name }) => remote && !name.includes('FIFO'))
await describeTransports(
  'installed packages',
  ({ address, withPath }) => {
    test.each([
      ['ES modules on Node 24', 'esm', process.execPath],
      ['CommonJS on Node 22.12', 'cjs', node22],
    ] as const)(
      'pass a message through PostgreSQL and this broker, as %s',
      async (_, format, node) => {
        await withPath(async ({ fixture, databaseUrl }) => {
          const place = { ...address(), ...(await fixture.createDestination('plain')) }
          const run = { format, node, storage: 'storage-postgres', transports: [transportOf(place)] } as const
          const sent = sendThrough(project.folder, { ...run, databaseUrl, places: [place] })
          await expect(sent).resolves.toBeUndefined()
        })
      },
      60_000,
    )
  },
  remote.map((transport) => ({ ...transport, isLongOnly: false })),
)
