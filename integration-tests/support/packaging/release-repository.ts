import { appendFile, mkdir, writeFile } from 'node:fs/promises'
import { delimiter, dirname, join } from 'node:path'
import { pnpmCommand } from '../../../scripts/release/pnpm.ts'
import { findProgram } from '../services/find-program.ts'
import { runCommand } from '../services/run-command.ts'
import { userEnvironment } from './installed-project.ts'
import { commitAll, snapshotRepository } from './snapshot-repository.ts'
import type { PackageRegistry } from './start-registry.ts'

/** A copy of this repository that publishes release trains to a test registry. */
export interface ReleaseRepository {
  /** Changes a package in a way that its users can see, with the changeset for it. */
  readonly change: (folder: string, code: string) => Promise<void>
  /** Prepares and publishes a train, as CONTRIBUTING says, without the checks. */
  readonly release: (channel: 'stable' | 'canary') => Promise<void>
}

/** Copies the repository, and installs it. */
export async function createReleaseRepository(
  folder: string,
  registry: PackageRegistry,
): Promise<ReleaseRepository> {
  await mkdir(folder, { recursive: true })
  await snapshotRepository(folder)
  await writeFile(join(folder, '.git/info/exclude'), '.npmrc\n')
  // Changesets calls pnpm by name.
  const PATH = [userEnvironment['PATH'], dirname(findProgram('pnpm') ?? '')].join(delimiter)
  const pnpm = (args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string> =>
    runCommand(...pnpmCommand(args), {
      cwd: folder,
      env: { ...userEnvironment, PATH, ...env },
      timeoutMs: 200_000,
    })
  await pnpm(['install', '--frozen-lockfile', '--prefer-offline'])
  await writeFile(join(folder, '.npmrc'), registry.settings)
  const here = { pnpm_config_registry: registry.url }
  const used = (await pnpm(['config', 'get', 'registry'], here)).trim()
  if (used !== registry.url) throw new Error(`expected pnpm to publish to ${registry.url}, found ${used}`)
  return {
    async change(name, code) {
      await appendFile(join(folder, 'packages', name, 'src/index.ts'), code)
      const changeset = `---\n'@litebus/${name}': minor\n---\n\nA change for the second train.\n`
      await writeFile(join(folder, '.changeset', `${name}.md`), changeset)
      await commitAll(folder, `Change ${name}`)
    },
    async release(channel) {
      await pnpm(['release:prepare', channel, '--no-checks'])
      if (channel === 'stable') await commitAll(folder, 'Release')
      await pnpm(['release:publish', channel], here)
      await runCommand('git', ['checkout', '--quiet', '.'], { cwd: folder })
    },
  }
}
