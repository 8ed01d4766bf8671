/* Publishes the packages of a bus on PostgreSQL as release trains. */
import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { basename, dirname, join } from 'node:path'
import { checkOutRelease } from '../compatibility/release-checkout.ts'
import { runCommand } from '../services/run-command.ts'
import { closure } from './install-consumer.ts'
import { userEnvironment } from './installed-project.ts'
import type { PackedPackage } from './pack-packages.ts'
import type { PackageRegistry } from './start-registry.ts'

/** The packages that the application depends on. */
export const directPackages = ['bus', 'core', 'storage-postgres', 'transport-postgres'].map(
  (name) => `@litebus/${name}`,
)

/** The version of each package. */
export type Train = ReadonlyMap<string, string>

interface Manifest {
  readonly name: string
  readonly version: string
  readonly dependencies: Readonly<Record<string, string>>
}

/** Publishes a release from the git history with its own manifests. Instead of a build, its types are stripped. */
export async function publishRelease(
  registry: PackageRegistry,
  folder: string,
  commit: string,
): Promise<Train> {
  const release = await checkOutRelease(commit)
  const sourceOf = (name: string): string => join(release.folder, 'packages', basename(name))
  const versionOf = (name: string): string => manifestIn(sourceOf(name)).version.replace('-released', '')
  const names = new Set(directPackages)
  for (const name of names) {
    const [cwd, target] = [join(sourceOf(name), 'src'), join(folder, basename(name))]
    for (const file of globSync('**/*.ts', { cwd })) {
      const code = stripTypeScriptTypes(readFileSync(join(cwd, file), 'utf8'))
      write(join(target, 'dist', file.replace(/ts$/, 'js')), code.replaceAll(/('\.[^'\n]*)\.ts'/g, "$1.js'"))
    }
    writeManifest(target, { ...manifestIn(sourceOf(name)), version: versionOf(name) }, (range, needed) => {
      names.add(needed)
      return range.replace('workspace:', '') + versionOf(needed)
    })
  }
  return publish(registry, folder)
}

/** Publishes the current tarballs as if that many minor releases of every package had followed. */
export async function publishCurrent(
  registry: PackageRegistry,
  folder: string,
  packed: ReadonlyMap<string, PackedPackage>,
  minorReleases: number,
): Promise<Train> {
  const raise = (version: string): string =>
    version.replace(/\.(\d+)\..*/, (_, minor: string) => `.${String(Number(minor) + minorReleases)}.0`)
  for (const { name, tarball } of closure(directPackages, packed)) {
    const cwd = join(folder, basename(name))
    mkdirSync(cwd, { recursive: true })
    // Nothing here reads them, and they would take most of the time of each installation.
    await runCommand('tar', ['-xf', tarball, '--strip-components=1', '--exclude=*.ts', '--exclude=*.map'], {
      cwd,
    })
    const manifest = manifestIn(cwd)
    writeManifest(cwd, { ...manifest, version: raise(manifest.version) }, raise)
  }
  return publish(registry, folder)
}

async function publish(registry: PackageRegistry, cwd: string): Promise<Train> {
  write(join(cwd, 'package.json'), '{ "private": true, "workspaces": ["*"] }')
  write(join(cwd, '.npmrc'), registry.settings)
  const manifests = globSync('*/package.json', { cwd }).map((file) => manifestIn(join(cwd, dirname(file))))
  const args = ['publish', `--registry=${registry.url}`, '--loglevel=error']
  for (const { name, version } of manifests)
    if (!(await registry.versionsOf(name)).includes(version)) args.push(`--workspace=${name}`)
  await runCommand('npm', args, { cwd, env: userEnvironment, timeoutMs: 600_000 })
  return new Map(manifests.map(({ name, version }) => [name, version]))
}

function manifestIn(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest
}

function writeManifest(
  folder: string,
  manifest: Manifest,
  rangeOf: (range: string, name: string) => string,
): void {
  const dependencies = Object.fromEntries(
    Object.entries(manifest.dependencies).map(([name, range]) => [
      name,
      name.startsWith('@litebus/') ? rangeOf(range, name) : range,
    ]),
  )
  write(join(folder, 'package.json'), JSON.stringify({ ...manifest, dependencies, devDependencies: {} }))
}

function write(file: string, text: string): void {
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, text)
}
