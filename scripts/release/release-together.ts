/*
 * Packages that share internals depend on each other with `workspace:~`. If only some of them got a new minor version, the
 * others would follow with a patch, which the ranges of the earlier release admit. An update would then mix two releases.
 */
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Manifest, ReleasedPackage } from './packages.ts'

export type Bump = 'major' | 'minor' | 'patch'

const core = '@litebus/core'

/** Whether a package is core, or needs the minor version of core with which it was released. */
export function sharesInternals({ name, dependencies = {} }: Manifest): boolean {
  return name === core || dependencies[core] === 'workspace:~'
}

/** The versions that have to be raised because of those that the changesets raise. */
export function followingBumps(
  manifests: readonly Manifest[],
  named: readonly (readonly [name: string, bump: Bump])[],
): readonly (readonly [name: string, bump: Bump])[] {
  const pinned = new Set(
    manifests.flatMap(({ dependencies = {} }) =>
      Object.keys(dependencies).filter((name) => dependencies[name] === 'workspace:~'),
    ),
  )
  if (!named.some(([name, bump]) => pinned.has(name) && bump !== 'patch')) return []
  const isMajor = named.some(([name, bump]) => name === core && bump === 'major')
  return manifests
    .filter(sharesInternals)
    .filter(({ name }) => !named.some((one) => one[0] === name && one[1] !== 'patch'))
    .map(({ name, version }) => [name, isMajor && !version.startsWith('0.') ? 'major' : 'minor'])
}

/** Writes the version by which core recognizes another release in its process. */
export async function recordRelease(root: string, packages: readonly ReleasedPackage[]): Promise<void> {
  const file = join(root, 'packages/core/src/util/process/release.ts')
  const version = packages.find(({ manifest }) => manifest.name === core)?.manifest.version ?? ''
  await writeFile(
    file,
    (await readFile(file, 'utf8')).replace(/'.*'/, `'${version.split('.', 2).join('.')}'`),
  )
}
