import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { pnpmCommand } from '../../../../scripts/release/pnpm.ts'
import { snapshotUnreleased } from '../../../support/packaging/release-repository.ts'
import { createOwnedHome } from '../../../support/services/owned-home.ts'
import { runCommand } from '../../../support/services/run-command.ts'

test('a canary release changes nothing that `git checkout .` does not revert', async () => {
  await using home = await createOwnedHome('litebus-canary-')
  const cwd = join(home.path, 'repository')
  await mkdir(cwd)
  await snapshotUnreleased(cwd)
  const pnpm = (...args: readonly string[]): Promise<string> =>
    runCommand(...pnpmCommand(args), { cwd, env: { ...process.env, LITEBUS_LONG: '' }, timeoutMs: 200_000 })
  await pnpm('install', '--frozen-lockfile', '--prefer-offline')
  await pnpm('release:prepare', 'canary', '--no-checks')
  // The checks run while the deletion of the changesets is uncommitted.
  await pnpm('unit', '--testPathPatterns=repository/contents')
  await runCommand('git', ['checkout', '--quiet', '.'], { cwd })
  expect(await runCommand('git', ['status', '--short'], { cwd })).toBe('')
}, 400_000)
