import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { cacheFolder } from './cache-folder.ts'
import { runCommand, type CommandOptions } from './run-command.ts'

/**
 * Installs an npm package once for all runs, outside the workspace so that it does not slow every install. Returns its
 * folder. Its scripts do not run.
 */
export async function cachedPackage(
  name: string,
  version: string,
  { env }: Pick<CommandOptions, 'env'> = {},
): Promise<string> {
  const cache = cacheFolder()
  const target = join(cache, `${name.replace('/', '-')}-${version}`)
  const within = ['node_modules', ...name.split('/')]
  if (existsSync(target)) return join(target, ...within)
  await mkdir(cache, { recursive: true })
  // Under a name of its own first: two runs may install at once, and one that dies must not leave half of it.
  const folder = await mkdtemp(join(cache, 'installing-'))
  try {
    await writeFile(join(folder, 'package.json'), '{"private":true}')
    const args = ['install', '--ignore-scripts', '--no-audit', '--no-fund', `${name}@${version}`]
    await runCommand('npm', args, { cwd: folder, timeoutMs: 200_000, ...(env === undefined ? {} : { env }) })
    if (!existsSync(target)) await rename(folder, target)
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
  return join(target, ...within)
}
