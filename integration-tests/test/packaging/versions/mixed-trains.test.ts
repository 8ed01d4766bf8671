import { globSync } from 'node:fs'
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { createServiceOperations } from '@litebus/operations'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { releases } from '../../../support/compatibility/release-checkout.ts'
import { guaranteedEffects, guaranteesProgram } from '../../../support/packaging/guarantees-program.ts'
import { userEnvironment } from '../../../support/packaging/installed-project.ts'
import { packPackages, type PackedPackage } from '../../../support/packaging/pack-packages.ts'
import {
  addExactly,
  createManagedProject,
  packageManagers,
  runManager,
  type PackageManager,
} from '../../../support/packaging/package-managers.ts'
import { startRegistry, type PackageRegistry } from '../../../support/packaging/start-registry.ts'
import {
  directPackages,
  publishCurrent,
  publishRelease,
  type Train,
} from '../../../support/packaging/trains.ts'
import { postgres } from '../../../support/services/index.ts'
import { createOwnedHome, type OwnedHome } from '../../../support/services/owned-home.ts'
import { runCommand } from '../../../support/services/run-command.ts'

const server = await postgres()
const schema = 'litebus_shop'
const patienceMs = 900_000

let home: OwnedHome
let packed: ReadonlyMap<string, PackedPackage>
const newFolder = (): Promise<string> => mkdtemp(join(home.path, 'folder-'))

beforeAll(async () => {
  home = await createOwnedHome('litebus-mixed-')
  packed = await packPackages(await newFolder())
}, patienceMs)
afterAll(async () => home[Symbol.asyncDispose](), patienceMs)

/** Runs the program of a project, checks its effects, and returns what became of the pause. */
async function judge(cwd: string, args = ['main.js']): Promise<'held' | 'reported' | 'ignored'> {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await server.migratedDatabase(schema))
  const pool = scope.adopt(new pg.Pool({ connectionString: url }), (own) => own.end())
  await pool.query('create table effect (id serial, kind text, value text)')
  await writeFile(join(cwd, 'main.js'), guaranteesProgram)
  await runCommand(process.execPath, args, {
    cwd,
    env: { ...userEnvironment, DATABASE_URL: url },
    timeoutMs: 300_000,
  })
  const { rows } = await pool.query<{ kind: string; values: string[] }>(
    'select kind, array_agg(value order by id) as values from effect group by kind',
  )
  const { mail, ...effects } = Object.fromEntries(rows.map(({ kind, values }) => [kind, values]))
  expect(effects).toEqual(guaranteedEffects)
  if (mail === undefined) return 'held'
  const storage = scope.use(postgresStorage({ pool, schema, listen: false }))
  const findings = await createServiceOperations({ storage }).doctor()
  return findings.some(({ problem }) => problem.includes('mail is paused, but')) ? 'reported' : 'ignored'
}

/** Like {@link judge}. If the start is refused, the command in the error has to mend the project. */
async function judgeOrMend(manager: PackageManager, folder: string): Promise<string> {
  try {
    return await judge(folder)
  } catch (error) {
    const packages = /OptionsError: .* run npm install (.*?) \(/.exec(String(error))?.[1]
    if (packages === undefined) throw error
    expect(coresIn(folder)).toBeGreaterThan(1)
    await addExactly(manager, folder, packages.split(' '))
    expect(await judge(folder)).not.toBe('ignored')
    return 'refused'
  }
}

function coresIn(cwd: string): number {
  return globSync(['**/@litebus/core/package.json', 'node_modules/.pnpm/@litebus+core@*'], { cwd }).length
}

function versionsIn(train: Train, names = directPackages): readonly string[] {
  return names.map((name) => `${name}@${String(train.get(name))}`)
}

describe.each([
  // Version 1.0 cannot pause a contract.
  { name: '1.0', commit: releases.fifth, managers: ['npm'] as const, results: ['held', 'reported'] },
  { name: '1.1', commit: releases.sixth, managers: packageManagers, results: ['held'] },
  { name: '1.2', commit: releases.seventh, managers: packageManagers, results: ['held'] },
  { name: '1.3', commit: releases.eighth, managers: packageManagers, results: ['held'] },
  { name: '1.4', commit: releases.ninth, managers: packageManagers, results: ['held'] },
  { name: 'the current code', commit: undefined, managers: packageManagers, results: ['held'] },
  { name: '1.5', commit: releases.tenth, managers: packageManagers, results: ['held'] },
  { name: '1.6', commit: releases.eleventh, managers: packageManagers, results: ['held'] },
])('a project on $name, after a later train is published,', ({ commit, managers, results }) => {
  const resultsOfRollback = commit === undefined ? results : [...results, 'refused']
  const projects = new Map<PackageManager, string>()
  let registryHome: OwnedHome
  let registry: PackageRegistry
  let earlier: Train
  let later: Train

  const installEarlier = async (manager: PackageManager): Promise<string> => {
    const folder = await newFolder()
    await createManagedProject(folder, registry, registryHome.path)
    await addExactly(manager, folder, [...versionsIn(earlier), 'pg@8'])
    return folder
  }

  beforeAll(async () => {
    registryHome = await createOwnedHome('litebus-registry-')
    registry = await startRegistry(registryHome)
    earlier = await (commit === undefined
      ? publishCurrent(registry, await newFolder(), packed, 1)
      : publishRelease(registry, await newFolder(), commit))
    for (const manager of managers) projects.set(manager, await installEarlier(manager))
    later = await publishCurrent(registry, await newFolder(), packed, 2)
  }, patienceMs)
  afterAll(async () => registryHome[Symbol.asyncDispose](), patienceMs)

  describe.each<PackageManager>(managers)('keeps its guarantees if %s', (manager) => {
    test.concurrent.each([...directPackages.map((name) => [[name]]), [directPackages]])(
      'updates %j, and rolls back',
      async (names) => {
        const folder = await newFolder()
        await cp(String(projects.get(manager)), folder, {
          recursive: true,
          filter: (path) => !path.endsWith('node_modules'),
        })
        await addExactly(manager, folder, versionsIn(later, names))
        // Yarn gives the released bus and inbox a copy each of their released core. No later code is between them that
        // could refuse this, which is why they must not be published.
        if (commit !== undefined && manager === 'yarn' && names.join() === '@litebus/core')
          await runManager(manager, folder, ['dedupe'])
        expect(results).toContain(await judge(folder))
        await addExactly(manager, folder, versionsIn(earlier, names))
        expect(resultsOfRollback).toContain(await judgeOrMend(manager, folder))
        await rm(folder, { recursive: true })
      },
      patienceMs,
    )

    test.concurrent(
      'installs it without a lock file, which adds a second core',
      async () => {
        const folder = await installEarlier(manager)
        expect(coresIn(folder)).toBeGreaterThan(1)
        expect(resultsOfRollback).toContain(await judgeOrMend(manager, folder))
      },
      patienceMs,
    )
  })

  if (commit !== undefined) return
  test.each(directPackages)(
    'keeps its guarantees with %s as CommonJS beside ES modules',
    async (name) => {
      const args = ['--no-experimental-require-module', 'main.js', name]
      expect(await judge(String(projects.get('npm')), args)).toBe('held')
    },
    patienceMs,
  )
})
