import { globSync } from 'node:fs'
import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { pnpmCommand } from '../../../../scripts/release/pnpm.ts'
import { busProgram, entryPointsProgram } from '../../../support/packaging/installed-programs.ts'
import { consoleOutput } from '../../../support/packaging/console-program.ts'
import { installedPackages } from '../../../support/packaging/installed-packages.ts'
import {
  createInstalledProject,
  sendThrough,
  userEnvironment,
  type InstalledProject,
} from '../../../support/packaging/installed-project.ts'
import {
  checkContracts,
  checkWorkflowsOf,
  listDeadLetters,
  oldestNode,
  serveConsoleFrom,
} from '../../../support/packaging/installed-tools.ts'
import { memoryPlace, transportOf } from '../../../support/packaging/open-place.ts'
import { writeTarballs } from '../../../support/packaging/pack-packages.ts'
import { removeProjects } from '../../../support/packaging/remove-projects.ts'
import { readPage } from '../../../support/readmes/pages.ts'
import { readQuickStart, runQuickStart } from '../../../support/readmes/quick-start.ts'
import { readmeExample, readmeExampleOnMysql } from '../../../support/readmes/readme-example.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { runCommand } from '../../../support/services/run-command.ts'
import { describeTransports } from '../../../support/transports/describe-transports.ts'
import { testedTransports } from '../../../support/transports/tested-transports.ts'

let work: string
/** Has all packages from their tarballs, or as `release:publish` selects them for the tests of "installed packages". */
let project: InstalledProject

beforeAll(async () => {
  work = await mkdtemp(join(tmpdir(), 'litebus-installs-'))
  const selected = process.env['LITEBUS_TEST_INSTALL']
  const packages =
    selected === undefined ? await writeTarballs(join(work, 'tarballs')) : (JSON.parse(selected) as string[])
  project = await createInstalledProject(join(work, 'from-tarballs'), [...packages, 'pg', 'amqplib'])
}, 1_500_000)
afterAll(() => {
  removeProjects(work)
})

await describeWithServices('the quick start', ['postgres', 'rabbitmq'], (services) => {
  test('runs unchanged on the tarballs of all packages', async () => {
    expect(await runQuickStart(await readQuickStart(), project, services)).toEqual(['7'])
    expect(await readmeExample.run(project, services.postgres)).toContain(readmeExample.output)
    expect(await checkContracts(project)).toContain('Conflicts: 0')
    expect(await checkWorkflowsOf(project)).toBe('Jobs: 1, with conflicts: 0, unchecked: 0.\n')
    expect(await listDeadLetters(project, services.postgres)).toBe('No dead letters.\n')
  })
})

await describeWithServices("the README's example", ['postgres', 'mysql'], (services) => {
  test.each([
    ['README.md', 'postgres', readmeExample, /mysql|mariadb/],
    ['docs/storages/mysql.md', 'mysql', readmeExampleOnMysql, /postgres|^pg/],
  ] as const)(
    'runs on what %s installs, which has nothing of the other database, and so does the CLI once it is added',
    async (page, server, example, foreign) => {
      const [, pattern = '', driver = ''] =
        /^npm install \.\/vendor\/(\S+) (\w+)$/m.exec(readPage(page)) ?? []
      const service = await createInstalledProject(join(work, server), [
        ...globSync(join(work, 'tarballs', pattern)),
        driver,
      ])
      expect(await example.run(service, services[server])).toContain(example.output)
      expect((await installedPackages(service.folder)).filter((name) => foreign.test(name))).toEqual([])
      const [, ofCli = ''] =
        /^npm install \.\/vendor\/(litebus-cli\S+)$/m.exec(readPage('docs/start/installation.md')) ?? []
      const install = [
        'install',
        '--no-audit',
        '--no-fund',
        '--prefer-offline',
        ...globSync(join(work, 'tarballs', ofCli)),
      ]
      await runCommand('npm', install, { cwd: service.folder, timeoutMs: 300_000 })
      expect(await listDeadLetters(service, services[server])).toBe('No dead letters.\n')
    },
    600_000,
  )
})

await describeWithServices('an install with pnpm', ['postgres'], (services) => {
  test("runs the README's example and the CLI without any setting", async () => {
    const service = await createInstalledProject(join(work, 'pnpm'), [])
    const tarballs = globSync(join(work, 'tarballs', 'litebus-{bus,cli,core,storage-postgres}-*.tgz'))
    await runCommand(...pnpmCommand(['add', '--prefer-offline', ...tarballs, 'pg']), {
      cwd: service.folder,
      env: userEnvironment,
      timeoutMs: 600_000,
    })
    expect(await readmeExample.run(service, services.postgres)).toContain(readmeExample.output)
    await using database = await services.postgres.createDatabase()
    const litebus = (...args: string[]) =>
      runCommand(join(service.folder, 'node_modules/.bin/litebus'), ['--database', database.url, ...args], {
        env: userEnvironment,
      })
    await litebus('migrate')
    expect(await litebus('dead-letters', 'groups')).toBe('No dead letters.\n')
  }, 900_000)
})

describe('installed packages', () => {
  test('can be imported by every entry point', async () => {
    await project.install('drizzle-orm', 'knex', 'kysely', 'typeorm', '@mikro-orm/postgresql')
    await project.add('entry-points', entryPointsProgram)
    expect(await project.run('entry-points', {})).toContain('@litebus/core/internal\n')
  }, 600_000)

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
      ['ES modules', 'esm', process.execPath],
      ['CommonJS on the oldest Node', 'cjs', oldestNode],
    ] as const)('pass a message through PostgreSQL and this broker, as %s', async (_, format, node) => {
      await withPath(async ({ fixture, databaseUrl }) => {
        const place = { ...address(), ...(await fixture.createDestination('plain')) }
        const run = { format, node, storage: 'storage-postgres', transports: [transportOf(place)] } as const
        const sent = sendThrough(project.folder, { ...run, databaseUrl, places: [place] })
        await expect(sent).resolves.toBeUndefined()
      })
    })
  },
  remote.map((transport) => ({ ...transport, isLongOnly: false })),
)
