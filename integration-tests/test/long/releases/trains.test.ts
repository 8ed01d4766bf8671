import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import {
  createInstalledProject,
  userEnvironment,
  type InstalledProject,
} from '../../../support/packaging/installed-project.ts'
import { builtPackages } from '../../../support/packaging/pack-packages.ts'
import {
  createReleaseRepository,
  earlyPackage,
  type ReleaseRepository,
} from '../../../support/packaging/release-repository.ts'
import { startRegistry, type PackageRegistry } from '../../../support/packaging/start-registry.ts'
import { trainProgram } from '../../../support/packaging/train-program.ts'
import { readQuickStart, runQuickStart } from '../../../support/readmes/quick-start.ts'
import { readmeExample } from '../../../support/readmes/readme-example.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/index.ts'
import { createOwnedHome, type OwnedHome } from '../../../support/services/owned-home.ts'

const names = await builtPackages()
const firstVersions = Object.fromEntries(
  names.map((name) => [name, [name === earlyPackage ? '0.1.0' : '1.0.0']]),
)
const changed = '@litebus/transport-amqp'
const used = ['core', 'inbox', 'ingress', 'outbox', 'storage-postgres', 'transport-amqp']
const sideBySideMs = Number(process.env['LITEBUS_TRAINS_SECONDS'] ?? 600) * 1000

await describeWithServices('two release trains', ['postgres', 'rabbitmq'], (services) => {
  let home: OwnedHome
  let registry: PackageRegistry
  let repository: ReleaseRepository
  let first: InstalledProject
  let second: InstalledProject

  const versions = async (): Promise<Readonly<Record<string, readonly string[]>>> =>
    Object.fromEntries(
      await Promise.all(names.map(async (name) => [name, await registry.versionsOf(name)] as const)),
    )
  const install = (name: string): Promise<InstalledProject> =>
    createInstalledProject(
      join(home.path, name),
      [...used.map((one) => `@litebus/${one}`), 'pg', 'amqplib'],
      registry.settings,
    )

  beforeAll(async () => {
    home = await createOwnedHome('litebus-trains-')
    registry = await startRegistry(home)
    repository = await createReleaseRepository(join(home.path, 'repository'), registry)
  }, 900_000)
  afterAll(async () => {
    await home[Symbol.asyncDispose]()
  }, 200_000)

  test.each(['storage-postgres', 'storage-mysql'])(
    'refuse a migration of %s that is not frozen',
    async (name) => {
      using scope = new DisposableStack()
      scope.use(repository.checkpoint())
      await repository.edit(`packages/${name}/test/migration-checksums.ts`, (text) =>
        text.replace(/,?"\d+":"\w+"\}/, '}'),
      )
      await expect(repository.release('stable')).rejects.toThrow(
        /release:prepare.*expected migration \d+ to be frozen/s,
      )
      expect(await registry.versionsOf(changed)).toEqual([])
    },
    900_000,
  )

  test('begin with every package at 1.0.0, unless its changeset is minor', async () => {
    await repository.release('stable')
    expect(await versions()).toEqual(firstVersions)
    first = await install('first')
    second = await install('second')
    expect(await runQuickStart(await readQuickStart(), first, services)).toEqual(['7'])
  }, 900_000)

  test("run the README's example with only the packages that it imports, and pg", async () => {
    const project = await createInstalledProject(
      join(home.path, 'readme'),
      [...readmeExample.imports, 'pg'],
      registry.settings,
    )
    expect(await readmeExample.run(project, services.postgres)).toContain(readmeExample.output)
  }, 300_000)

  test('ship a changelog, and links to the manual of their commit', async () => {
    const read = (file: string): Promise<string> =>
      readFile(join(first.folder, 'node_modules', changed, file), 'utf8')
    expect(await read('CHANGELOG.md')).toContain('## 1.0.0')
    expect(await read('README.md')).toMatch(/\(https:\/\/git\.test\/acme\/litebus\/blob\/\w{40}\/docs\//)
    expect(JSON.parse(await read('package.json'))).toMatchObject({
      homepage: 'https://git.test/acme/litebus#readme',
      repository: { url: 'git+https://git.test/acme/litebus.git', directory: 'packages/transport-amqp' },
    })
  })

  test('refuse an adapter that needs a change of core without a changeset', async () => {
    using scope = new DisposableStack()
    scope.use(repository.checkpoint())
    await repository.edit('packages/core/src/internal.ts', (text) => `${text}export const helper = 5\n`)
    await repository.change('transport-amqp', "export { helper } from '@litebus/core/internal'\n")
    await expect(repository.release('stable')).rejects.toThrow(
      /release:prepare.*a new version of @litebus\/core/s,
    )
    await expect(repository.publish()).rejects.toThrow('a new version of @litebus/core')
    expect(await registry.versionsOf(changed)).toEqual(['1.0.0'])
  }, 900_000)

  test('refuse a core that breaks the published version of a package in the same train', async () => {
    using scope = new DisposableStack()
    scope.use(repository.checkpoint())
    await repository.edit('packages/core/src/internal.ts', (text) =>
      text.replace('idOfGroupCopy', 'idOfGroupCopy as renamed'),
    )
    await repository.edit('packages/bus/src/features/jobs/records.ts', (text) =>
      text.replace('idOfGroupCopy', 'renamed as idOfGroupCopy'),
    )
    for (const name of ['core', 'bus']) await repository.change(name, '', 'patch')
    await expect(repository.release('stable')).rejects.toThrow(
      "does not provide an export named 'idOfGroupCopy'",
    )
    expect(await registry.versionsOf('@litebus/core')).toEqual(['1.0.0'])
  }, 900_000)

  test('release only the adapter that changed, and only projects that update it get it', async () => {
    await repository.change('transport-amqp', "export const train = 'second' as const\n")
    await repository.release('stable')
    expect(await versions()).toEqual({ ...firstVersions, [changed]: ['1.0.0', '1.1.0'] })
    await second.install(`${changed}@latest`)
    const print = `import * as adapter from '${changed}'\nconsole.log('train' in adapter)\n`
    for (const project of [first, second]) await project.add('print-train', print)
    expect([await first.run('print-train', {}), await second.run('print-train', {})]).toEqual([
      'false\n',
      'true\n',
    ])
    expect(await runQuickStart(await readQuickStart(), second, services)).toEqual(['7'])
  }, 900_000)

  test('are unaffected by a canary release, which is installed only on request', async () => {
    await repository.change('transport-amqp', "export const canary = 'yes' as const\n")
    await repository.release('canary')
    expect(await registry.taggedVersion(changed, 'canary')).toMatch(/^1\.2\.0-canary\.\d+$/)
    expect(await registry.taggedVersion(changed, 'latest')).toBe('1.1.0')
  }, 900_000)

  test(
    'work side by side on one database and one broker: nothing is lost or done twice, and the order is kept',
    async () => {
      await using database = await services.postgres.createDatabase()
      await using vhost = await services.rabbitmq.createVhost()
      await using storage = postgresStorage({ connection: database.url, listen: false })
      await storage.schema.migrate()
      const pool = new pg.Pool({ connectionString: database.url, max: 2 })
      await using resources = new AsyncDisposableStack()
      resources.defer(() => pool.end())
      await pool.query(`create table sent (key text, number int);
        create table handled (id bigserial, key text, number int, message_id text, train text);
        create table finished (train text)`)
      const processes = resources.use(await createOwnedHome('litebus-side-by-side-'))
      const trains = await Promise.all(
        [first, second].map(async ({ folder }, index) => {
          const file = join(folder, 'train.mjs')
          await writeFile(file, trainProgram)
          return processes.spawn({
            name: `train-${String(index)}`,
            command: process.execPath,
            args: [file],
            env: {
              ...userEnvironment,
              NAME: `train-${String(index)}`,
              READS: `trains-${String(index)}`,
              SEND_MS: String(sideBySideMs),
              AMQP_URL: vhost.url,
              DATABASE_URL: database.url,
            },
            stopSignal: 'SIGTERM',
          })
        }),
      )
      const count = async (query: string): Promise<number> =>
        Number((await pool.query<{ count: string }>(`select count(*) from ${query}`)).rows[0]?.count)
      await eventually(
        async () => {
          expect(await count('finished')).toBe(2)
          expect(await count('handled')).toBeGreaterThanOrEqual(await count('sent'))
        },
        {
          expectation: 'everything that was sent to be handled',
          timeoutMs: sideBySideMs + 60_000,
          intervalMs: 500,
          giveUp: async () => {
            const ended = trains.find(({ running }) => !running)
            return ended === undefined ? undefined : `one ended: ${await ended.log()}`
          },
        },
      )
      const messages = await count('sent')
      expect(messages).toBeGreaterThan(0)
      expect({
        handled: await count('handled'),
        lost: await count('(select key, number from sent except select key, number from handled) lost'),
        outOfOrder: await count(
          '(select number, lag(number) over (partition by key order by id) as previous from handled) pairs where previous >= number',
        ),
      }).toEqual({ handled: messages, lost: 0, outOfOrder: 0 })
      // Each train handled messages of the other one.
      expect(await count("handled where key like 'train-0%' and train = 'train-1'")).toBeGreaterThan(0)
      expect(await count("handled where key like 'train-1%' and train = 'train-0'")).toBeGreaterThan(0)
    },
    sideBySideMs + 120_000,
  )

  test('leave two versions of core in one program, where it keeps the older one and takes a newer adapter', async () => {
    await repository.change('transport-amqp', "export { train as core } from '@litebus/core'\n")
    await repository.change('core', "export const train = 'third' as const\n")
    await repository.release('stable')
    const mixed = await createInstalledProject(
      join(home.path, 'mixed'),
      [...used.map((one) => `@litebus/${one}@1.0.0`), 'pg', 'amqplib'],
      `${registry.settings}\nsave-exact=true\n`,
    )
    await mixed.install(`${changed}@latest`)
    const cores = ['.', join('node_modules', changed)].map(async (within) => {
      const manifest = join(mixed.folder, within, 'node_modules/@litebus/core/package.json')
      return (JSON.parse(await readFile(manifest, 'utf8')) as { version: string }).version
    })
    expect(await Promise.all(cores)).toEqual(['1.0.0', '1.1.0'])
    expect(await runQuickStart(await readQuickStart(), mixed, services)).toEqual(['7'])
  }, 900_000)
})
