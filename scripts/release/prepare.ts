/*
 * `pnpm release:prepare [stable|canary] [--no-checks]`: new versions and changelogs from the changesets, then `.ci/release`.
 * What comes of it is for a person to read, and to commit when it is a stable release.
 */
import { existsSync } from 'node:fs'
import { readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { readChannel } from './channels.ts'
import { pendingChangesets, refuse, tagOf, unfrozenMigrations, unreleasedChanges } from './guards.ts'
import { readReleasedPackages, type ReleasedPackage } from './packages.ts'
import { runOrExit } from './run-or-exit.ts'
import { followingBumps, recordRelease, type Bump } from './release-together.ts'

const root = process.cwd()
const changesets = join(root, '.changeset')
const unreleased = '0.0.0'

/** The packages that the changesets name, each with its bump. */
async function namedInChangesets(): Promise<readonly (readonly [string, Bump])[]> {
  const files = (await readdir(changesets)).filter((file) => file.endsWith('.md') && file !== 'README.md')
  const texts = await Promise.all(files.map((file) => readFile(join(changesets, file), 'utf8')))
  return texts.flatMap((text) =>
    [...text.matchAll(/^['"]?(@litebus\/[\w-]+)['"]?: (\w+)$/gm)].map(
      ([, name = '', bump]) => [name, bump as Bump] as const,
    ),
  )
}

async function addChangeset(
  file: string,
  bumps: readonly (readonly [string, Bump])[],
  text: string,
): Promise<void> {
  if (bumps.length === 0) return
  const lines = bumps.map(([name, bump]) => `'${name}': ${bump}\n`).join('')
  await writeFile(join(changesets, file), `---\n${lines}---\n\n${text}\n`)
}

/** A new package starts at 1.0.0, unless a changeset gives it another version. */
async function addFollowingChangesets(): Promise<void> {
  const manifests = (await readReleasedPackages(root)).map(({ manifest }) => manifest)
  const named = await namedInChangesets()
  const first = manifests
    .filter(({ name, version }) => version === unreleased && !named.some((one) => one[0] === name))
    .map(({ name }) => [name, 'major'] as const)
  await addChangeset('first-versions.md', first, 'The first release.')
  await addChangeset(
    'released-together.md',
    followingBumps(manifests, [...named, ...first]),
    'Released together with the packages whose internals it shares. Update them together.',
  )
}

/** The root package, which installs from git get, has the version of the bus. */
async function versionRoot(packages: readonly ReleasedPackage[]): Promise<void> {
  const file = join(root, 'package.json')
  const version = packages.find(({ manifest }) => manifest.name === '@litebus/bus')?.manifest.version
  const manifest = JSON.parse(await readFile(file, 'utf8')) as object
  await writeFile(file, `${JSON.stringify({ ...manifest, version }, undefined, 2)}\n`)
}

const channel = readChannel(process.argv.slice(2))
refuse(await unfrozenMigrations())
await addFollowingChangesets()
const snapshot = channel === 'canary' ? ['--snapshot', 'canary'] : []
const newChangelogs = (await readReleasedPackages(root))
  .map(({ folder }) => join(root, folder, 'CHANGELOG.md'))
  .filter((file) => !existsSync(file))
// Without a changeset, the versions are already written, and `changeset version` would fail.
if (pendingChangesets(root).length > 0)
  await runOrExit(['changeset', ['version', ...snapshot]], { cwd: root })
// `git checkout .` would leave these, and the next train would go on from the canary.
if (channel === 'canary') for (const file of newChangelogs) await rm(file, { force: true })
const packages = await readReleasedPackages(root)
await versionRoot(packages)
await recordRelease(root, packages)
const tagged = packages.filter(({ manifest }) => tagOf(root, manifest) !== undefined)
refuse(unreleasedChanges(root, tagged))
if (!process.argv.includes('--no-checks')) await runOrExit([join(root, '.ci/release'), []], { cwd: root })
for (const { manifest } of packages) console.log(`${manifest.name} ${manifest.version}`)
console.log(
  channel === 'stable'
    ? 'next: read and commit this, then `npx pnpm@12 release:publish`'
    : 'next: `npx pnpm@12 release:publish canary`, then `git checkout .`',
)
