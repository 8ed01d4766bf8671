/*
 * Makes the tarballs installable without a registry. A package manager would look there for each dependency of a tarball.
 * So a tarball contains the packages that applications do not import, and names the others as peers, which the user installs.
 */
import { cp, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'

type Ranges = Readonly<Record<string, string>>

interface Manifest {
  readonly name: string
  readonly dependencies?: Ranges
  readonly peerDependencies?: Ranges
}

interface Unpacked {
  readonly folder: string
  readonly manifest: Manifest
}

const scoped = (...names: readonly string[]): readonly string[] => names.map((name) => `@litebus/${name}`)
const engines = scoped('delivery', 'host', 'inbox', 'ingress', 'outbox', 'processing', 'storage-memory')

/** The CLI brings everything but the packages that every application has, so that it needs no transport of the user. */
export function isBundled(name: string, into: string): boolean {
  return into === '@litebus/cli' ? !scoped('bus', 'core').includes(name) : engines.includes(name)
}

/** Changes the unpacked packages in these folders. */
export async function bundlePackages(folders: readonly string[]): Promise<void> {
  const packages = new Map<string, Unpacked>()
  for (const folder of folders) {
    const manifest = JSON.parse(await readFile(join(folder, 'package.json'), 'utf8')) as Manifest
    packages.set(manifest.name, { folder, manifest })
  }
  for (const one of packages.values()) await bundleInto(one, packages)
}

async function bundleInto(
  { folder, manifest }: Unpacked,
  packages: ReadonlyMap<string, Unpacked>,
): Promise<void> {
  const dependencies: Record<string, string> = {}
  const peerDependencies: Record<string, string> = { ...manifest.peerDependencies }
  const bundled = new Set<Unpacked>()
  const visit = (dependent: Manifest): void => {
    for (const [name, range] of Object.entries(dependent.dependencies ?? {})) {
      const own = packages.get(name)
      if (own !== undefined && !isBundled(name, manifest.name)) peerDependencies[name] ??= range
      else dependencies[name] ??= range
      if (own === undefined || name in peerDependencies || bundled.has(own)) continue
      bundled.add(own)
      visit(own.manifest)
    }
  }
  visit(manifest)
  for (const one of bundled) {
    const target = join(folder, 'node_modules', one.manifest.name)
    const ownBundle = join(one.folder, 'node_modules')
    await cp(one.folder, target, { recursive: true, filter: (path) => path !== ownBundle })
    // The outer package has taken over its dependencies.
    await writeManifest(target, { ...one.manifest, dependencies: {}, peerDependencies: {} })
  }
  const bundleDependencies = [...bundled].map((one) => one.manifest.name)
  await writeManifest(folder, { ...manifest, dependencies, peerDependencies, bundleDependencies })
}

function writeManifest(folder: string, manifest: object): Promise<void> {
  return writeFile(join(folder, 'package.json'), JSON.stringify(manifest, undefined, 2))
}
