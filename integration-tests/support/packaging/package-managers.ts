import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { pnpmCommand } from '../../../scripts/release/pnpm.ts'
import { cachedPackage } from '../services/cached-packages.ts'
import { runCommand } from '../services/run-command.ts'
import { userEnvironment } from './installed-project.ts'
import type { PackageRegistry } from './start-registry.ts'

export const packageManagers = ['npm', 'pnpm', 'yarn'] as const

export type PackageManager = (typeof packageManagers)[number]

/**
 * Creates an empty project that takes our packages from a test registry, as soon as they are published. The package
 * managers keep them in `cache`, since the next run publishes other code under the same versions.
 */
export async function createManagedProject(
  folder: string,
  registry: PackageRegistry,
  cache: string,
): Promise<void> {
  // JSON is YAML.
  const files = {
    'package.json': { private: true, type: 'module' },
    'pnpm-workspace.yaml': {
      storeDir: join(cache, 'pnpm-store'),
      cacheDir: join(cache, 'pnpm'),
      minimumReleaseAgeExclude: ['@litebus/*'],
    },
    '.yarnrc.yml': {
      globalFolder: join(cache, 'yarn'),
      nodeLinker: 'node-modules',
      enableTelemetry: false,
      npmRegistryServer: await defaultRegistry(),
      npmScopes: { litebus: { npmRegistryServer: registry.url } },
      npmPreapprovedPackages: ['@litebus/*'],
      unsafeHttpWhitelist: ['127.0.0.1'],
    },
  }
  await mkdir(folder, { recursive: true })
  await writeFile(join(folder, '.npmrc'), registry.settings)
  for (const [name, content] of Object.entries(files))
    await writeFile(join(folder, name), JSON.stringify(content))
}

async function defaultRegistry(): Promise<string> {
  return (await runCommand('npm', ['config', 'get', 'registry'], { cwd: '/', env: userEnvironment })).trim()
}

/** Adds or changes dependencies, with exact versions. */
export function addExactly(manager: PackageManager, cwd: string, packages: readonly string[]): Promise<void> {
  const flags = manager === 'npm' ? ['--no-audit', '--no-fund'] : []
  return runManager(manager, cwd, ['add', '-E', ...flags, ...packages])
}

/** Runs a command of a package manager in a project. */
export async function runManager(
  manager: PackageManager,
  cwd: string,
  args: readonly string[],
): Promise<void> {
  await runCommand(...(await commandOf(manager, args)), { cwd, env: userEnvironment, timeoutMs: 600_000 })
}

async function commandOf(
  manager: PackageManager,
  args: readonly string[],
): Promise<[string, readonly string[]]> {
  if (manager === 'npm') return ['npm', args]
  if (manager === 'pnpm') return pnpmCommand(args)
  const yarn = await cachedPackage('@yarnpkg/cli-dist', '4.19.0', { env: userEnvironment })
  return [process.execPath, [join(yarn, 'bin/yarn.js'), ...args]]
}
