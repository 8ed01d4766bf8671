/* Selects the areas that some changes can break: those of a branch for `.ci/run`, and those since a commit for `.ci/full --since`. */
import { execFileSync, spawnSync } from 'node:child_process'
import { join, matchesGlob } from 'node:path'
import { areas, filesOf, type Area } from './areas.ts'

const repository = join(import.meta.dirname, '../..')

const mysqlAreas = ['mysql', 'mysql-versions', 'mysql-faults', 'mysql-features', 'mariadb-features'] as const
const brokerAreas = ['transports', 'conditions', 'delivery'] as const

/** The areas that a path selects. The first pattern that matches decides, and a path without a pattern selects all. */
const areasByPattern: readonly (readonly [pattern: string, areas: readonly Area[]])[] = [
  ['{.changeset/**,.github/**,benchmarks/**,docs/{contributing,decisions}/**,**/CHANGELOG.md}', []],
  ['{.prettier*,.dependency-cruiser.cjs,eslint.config.js,knip.json,CONTRIBUTING.md,SECURITY.md,LICENSE}', []],
  ['packages/*/etc/**', ['compatibility', 'packages']],
  ['docs/operations/**', ['docs', 'storage']],
  ['{docs/**,site/**,**/*.md}', ['docs']],
  ['packages/*/package.json', ['packages']],
  ['examples/**', ['bus', 'docs']],
  [
    'packages/storage-postgres/{src/schema/**,schema.sql}',
    ['model', 'storage', 'compatibility', 'postgres-19'],
  ],
  ['packages/storage-postgres/src/**', ['model', 'storage', 'postgres-19']],
  ['packages/storage-{memory,citus}/src/**', ['model', 'storage']],
  ['packages/storage-mysql/src/**', mysqlAreas],
  ['packages/{transport-*/src,core/src/transport-kit}/**', brokerAreas],
  ['packages/core/src/store-kit/**', ['model', 'storage', 'mysql']],
  ['packages/{consumer,delivery,ingress,redrive}/src/**', ['delivery']],
  ['packages/{inbox,outbox,processing}/src/**', ['model', 'bus', 'delivery']],
  ['packages/{bus,host}/src/**', ['model', 'bus', 'mysql-features']],
  ['packages/saga/src/**', ['model', 'storage']],
  ['packages/{operations,cli}/src/**', ['storage', 'docs']],
  ['packages/{console,nestjs}/{src,assets}/**', ['docs']],
  ['packages/opentelemetry/src/**', ['bus']],
  ['packages/conformance/src/**', ['storage', 'transports', 'mysql']],
]

/** The areas that changes of these paths need, in the order in which they run. A test file selects the areas that run it. */
export function areasOfPaths(paths: readonly string[]): readonly Area[] {
  const files = new Map(areas.map((area) => [area, filesOf(area)]))
  const areasOf = (path: string): readonly Area[] =>
    path.endsWith('.test.ts')
      ? areas.filter((area) => files.get(area)?.includes(path))
      : (areasByPattern.find(([pattern]) => matchesGlob(path, pattern))?.[1] ?? areas)
  const selected = new Set(paths.flatMap(areasOf))
  return areas.filter((area) => selected.has(area))
}

/** The paths in which a working tree differs from the commit where it left the branch `main`. None if there is no such branch. */
export function changedPaths(root: string = repository): readonly string[] {
  const base = spawnSync('git', ['merge-base', 'refs/heads/main', 'HEAD'], { cwd: root, encoding: 'utf8' })
  return base.status === 0 ? pathsSince(base.stdout.trim(), root) : []
}

/** The paths in which a working tree differs from a commit. */
export function pathsSince(commit: string, root: string = repository): readonly string[] {
  const found = spawnSync('git', ['rev-parse', '--verify', '--end-of-options', `${commit}^{commit}`], {
    cwd: root,
    encoding: 'utf8',
  })
  if (found.status !== 0)
    throw new Error(`expected a commit of this repository, found ${JSON.stringify(commit)}`)
  const list = (...args: readonly string[]): string[] =>
    execFileSync('git', args, { cwd: root, encoding: 'utf8' }).split('\0').filter(Boolean)
  return [
    ...list('diff', '-z', '--name-only', '--no-renames', found.stdout.trim()),
    ...list('ls-files', '-z', '--others', '--exclude-standard'),
  ]
}

/** The last commit that has changed the changelog of a package. Undefined outside a repository. */
export function lastRelease(root: string = repository): string | undefined {
  const args = ['log', '-1', '--format=%h', '--', 'packages/*/CHANGELOG.md']
  return spawnSync('git', args, { cwd: root, encoding: 'utf8' }).stdout.trim() || undefined
}
