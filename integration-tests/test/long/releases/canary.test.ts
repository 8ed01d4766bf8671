import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { pnpmCommand } from '../../../../scripts/release/pnpm.ts'
import { snapshotRepository } from '../../../support/packaging/snapshot-repository.ts'
import { createOwnedHome } from '../../../support/services/owned-home.ts'
import { runCommand } from '../../../support/services/run-command.ts'

test('a canary release changes nothing that `git checkout .` does not revert', async () => {
  await using home = await createOwnedHome('litebus-canary-')
  const cwd = join(home.path, 'repository')
  await mkdir(cwd)
  await snapshotRepository(cwd)
  const pnpm = (...args: readonly string[]): Promise<string> =>
    runCommand(...pnpmCommand(args), { cwd, timeoutMs: 200_000 })
  await pnpm('install', '--frozen-lockfile', '--prefer-offline')
  await pnpm('release:prepare', 'canary', '--no-checks')
  await runCommand('git', ['checkout', '--quiet', '.'], { cwd })
  expect(await runCommand('git', ['status', '--short'], { cwd })).toBe('')
}, 400_000)
