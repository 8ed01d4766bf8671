import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'

/** What a release reads of a package.json. */
export interface Manifest {
  readonly name: string
  readonly version: string
  readonly private?: boolean
  readonly files: readonly string[]
  readonly dependencies?: Readonly<Record<string, string>>
}

/** A package that is released. */
export interface ReleasedPackage {
  /** Its folder, from the root. */
  readonly folder: string
  readonly manifest: Manifest
}

/** All packages that are released, by folder. */
export async function readReleasedPackages(root: string): Promise<readonly ReleasedPackage[]> {
  const folders = (await readdir(join(root, 'packages'))).sort().map((name) => `packages/${name}`)
  const packages = await Promise.all(
    folders.map(async (folder) => ({
      folder,
      manifest: JSON.parse(await readFile(join(root, folder, 'package.json'), 'utf8')) as Manifest,
    })),
  )
  return packages.filter(({ manifest }) => manifest.private !== true)
}

/** The file name that npm and pnpm give to the tarball of a package. */
export function tarballName({ name, version }: Manifest): string {
  return `${name.slice(1).replace('/', '-')}-${version}.tgz`
}
