import { cp, mkdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { workingFiles } from '../../../scripts/release/git.ts'
import { runCommand } from '../services/run-command.ts'

const root = fileURLToPath(new URL('../../..', import.meta.url))

/**
 * Makes a repository of its own with one commit that holds what the working tree of this one has, changes that are not
 * committed yet included.
 */
export async function snapshotRepository(folder: string): Promise<void> {
  for (const file of workingFiles(root)) {
    await mkdir(dirname(join(folder, file)), { recursive: true })
    await cp(join(root, file), join(folder, file), { verbatimSymlinks: true })
  }
  await runCommand('git', ['init', '--quiet', '--initial-branch=main'], { cwd: folder })
  await commitAll(folder, 'Snapshot')
}

/** Commits everything in a repository that was made for a test. */
export async function commitAll(folder: string, subject: string): Promise<void> {
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost', '-c', 'commit.gpgsign=false']
  await runCommand('git', ['add', '--all'], { cwd: folder })
  await runCommand('git', [...author, 'commit', '--quiet', '--no-verify', '--message', subject], {
    cwd: folder,
  })
}
