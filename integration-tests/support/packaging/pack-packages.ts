import { existsSync } from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { packArguments, pnpmCommand } from '../../../scripts/release/pnpm.ts'
import { runCommand } from '../services/run-command.ts'

type Ranges = Readonly<Record<string, string>>

export interface PackedPackage {
  readonly name: string
  readonly tarball: string
  readonly dependencies: Ranges
  /** Without the optional ones among our own packages, which a consumer does not get. */
  readonly peerDependencies: Ranges
}

const root = fileURLToPath(new URL('../../..', import.meta.url))

/** Packs every package of the workspace, as it would be published, into a folder. Needs a build. */
export async function packPackages(target: string): Promise<ReadonlyMap<string, PackedPackage>> {
  await runCommand(...pnpmCommand(packArguments(target)), { cwd: root, timeoutMs: 240_000 })
  const packed = (await readdir(target))
    .filter((file) => file.endsWith('.tgz'))
    .map((file) => readPacked(join(target, file)))
  return new Map((await Promise.all(packed)).map((one) => [one.name, one]))
}

/** Writes the tarballs of `pnpm tarballs` into a folder, and returns their paths. Needs a build. */
export async function writeTarballs(folder: string): Promise<readonly string[]> {
  await runCommand(process.execPath, [join(root, 'scripts/tarballs.ts'), folder], { timeoutMs: 600_000 })
  return (await readdir(folder)).map((name) => join(folder, name))
}

/** Names of the folders in `packages/`, each of which must have a build. */
export async function builtPackages(): Promise<readonly string[]> {
  const folders = await readdir(join(root, 'packages'))
  const names = await Promise.all(
    folders.map(async (folder) => {
      const manifest = join(root, 'packages', folder, 'package.json')
      if (!existsSync(manifest)) return []
      const { name } = JSON.parse(await readFile(manifest, 'utf8')) as { readonly name: string }
      if (existsSync(join(root, 'packages', folder, 'dist/index.js'))) return [name]
      throw new Error(`expected packages/${folder}/dist/index.js, found none: run \`pnpm build\` first`)
    }),
  )
  return names.flat().sort()
}

async function readPacked(tarball: string): Promise<PackedPackage> {
  const manifest = JSON.parse(await runCommand('tar', ['-xOf', tarball, 'package/package.json'])) as {
    readonly name: string
    readonly dependencies?: Ranges
    readonly peerDependencies?: Ranges
    readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>
  }
  const { name, dependencies = {}, peerDependencies = {}, peerDependenciesMeta = {} } = manifest
  const needed = Object.entries(peerDependencies).filter(
    ([peer]) => !peer.startsWith('@litebus/') || peerDependenciesMeta[peer]?.optional !== true,
  )
  return { name, tarball, dependencies, peerDependencies: Object.fromEntries(needed) }
}
