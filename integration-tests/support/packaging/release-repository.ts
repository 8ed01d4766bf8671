import { globSync } from 'node:fs'
import { appendFile, mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { delimiter, dirname, join } from 'node:path'
import { git } from '../../../scripts/release/git.ts'
import { readMigrationChecksums } from '../../../scripts/release/guards.ts'
import { pnpmCommand } from '../../../scripts/release/pnpm.ts'
import { findProgram } from '../services/find-program.ts'
import { runCommand } from '../services/run-command.ts'
import { userEnvironment } from './installed-project.ts'
import { commitAll, snapshotRepository } from './snapshot-repository.ts'
import type { PackageRegistry } from './start-registry.ts'

/** A copy of this repository that publishes release trains to a test registry. */
export interface ReleaseRepository {
  /** Changes a package in a way that its users can see, with the changeset for it. */
  readonly change: (folder: string, code: string, bump?: 'minor' | 'patch') => Promise<void>
  /** Commits an edit to a file, without a changeset. */
  readonly edit: (file: string, change: (text: string) => string) => Promise<void>
  /** Returns to the current commit when it is disposed. */
  readonly checkpoint: () => Disposable
  /** Publishes the versions as they are. */
  readonly publish: () => Promise<unknown>
  /** Prepares and publishes a train, as docs/contributing/releasing.md says, without the checks. */
  readonly release: (channel: 'stable' | 'canary') => Promise<void>
}

/** The package that the first train releases as 0.1.0. */
export const earlyPackage = '@litebus/transport-sqs'

/** Copies the repository as if nothing had been released yet, with all migrations frozen. */
export async function snapshotUnreleased(folder: string): Promise<void> {
  await snapshotRepository(folder)
  const replace = async (file: string, pattern: RegExp, text: string): Promise<void> =>
    writeFile(join(folder, file), (await readFile(join(folder, file), 'utf8')).replace(pattern, text))
  for (const file of globSync(['packages/*/CHANGELOG.md', '.changeset/*.md'], { cwd: folder }))
    await rm(join(folder, file))
  for (const file of globSync('packages/*/package.json', { cwd: folder }))
    await replace(file, /"version": ".*"/, '"version": "0.0.0"')
  for (const [file, { currentChecksums }] of Object.entries(await readMigrationChecksums()))
    await replace(file, /= \{[^}]*\}/, `= ${JSON.stringify(currentChecksums)}`)
  await writeFile(
    join(folder, '.changeset/early.md'),
    `---\n'${earlyPackage}': minor\n---\n\nExperimental.\n`,
  )
  await commitAll(folder, 'Undo the releases')
}

/** Copies the repository, and installs it. */
export async function createReleaseRepository(
  folder: string,
  registry: PackageRegistry,
): Promise<ReleaseRepository> {
  await mkdir(folder, { recursive: true })
  await snapshotUnreleased(folder)
  await writeFile(join(folder, '.git/info/exclude'), '.npmrc\n')
  // The remote appears in links and is never contacted. Tags need an author.
  git(folder, 'remote', 'add', 'origin', 'git@git.test:acme/litebus.git')
  git(folder, 'config', 'user.name', 'test')
  git(folder, 'config', 'user.email', 'test@localhost')
  // Changesets calls pnpm by name, and trial installs start servers.
  const PATH = [userEnvironment['PATH'], dirname(findProgram('pnpm') ?? ''), '/usr/sbin'].join(delimiter)
  const pnpm = (args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string> =>
    runCommand(...pnpmCommand(args), {
      cwd: folder,
      env: { ...userEnvironment, PATH, ...env },
      timeoutMs: 800_000,
    })
  await pnpm(['install', '--frozen-lockfile', '--prefer-offline'])
  await writeFile(join(folder, '.npmrc'), registry.settings)
  const here = { pnpm_config_registry: registry.url }
  const used = (await pnpm(['config', 'get', 'registry'], here)).trim()
  if (used !== registry.url) throw new Error(`expected pnpm to publish to ${registry.url}, found ${used}`)
  const edit: ReleaseRepository['edit'] = async (file, change) => {
    await writeFile(join(folder, file), change(await readFile(join(folder, file), 'utf8')))
    await commitAll(folder, `Edit ${file}`)
  }
  return {
    edit,
    checkpoint() {
      const commit = git(folder, 'rev-parse', 'HEAD')
      return {
        [Symbol.dispose]() {
          git(folder, 'reset', '--hard', commit)
          git(folder, 'clean', '--force')
        },
      }
    },
    publish: () => pnpm(['release:publish'], here),
    async change(name, code, bump = 'minor') {
      await appendFile(join(folder, 'packages', name, 'src/index.ts'), code)
      const changeset = `---\n'@litebus/${name}': ${bump}\n---\n\nA change for the second train.\n`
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
