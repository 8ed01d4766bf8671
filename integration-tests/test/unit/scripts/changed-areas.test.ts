import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from '@jest/globals'
import { areas } from '../../../../scripts/stages/areas.ts'
import {
  areasOfPaths,
  changedPaths,
  lastRelease,
  pathsSince,
} from '../../../../scripts/stages/changed-areas.ts'

it.each([
  [['docs/decisions/README.md', '.changeset/one.md', 'packages/core/test/backoff.test.ts'], []],
  [['docs/guides/jobs.md'], ['docs']],
  [['packages/transport-amqp/src/index.ts'], ['transports', 'delivery', 'conditions']],
  [
    ['packages/cli/src/main.ts', 'packages/storage-postgres/src/store.ts'],
    ['docs', 'model', 'storage', 'postgres-19'],
  ],
  [['integration-tests/test/packaging/docs/site.test.ts'], ['docs']],
  [['packages/core/src/index.ts'], areas],
  [['a-new-folder/file.ts'], areas],
])('changes of %j select the areas %j', (paths, expected) => {
  expect(areasOfPaths(paths)).toEqual(expected)
})

it('finds the committed, modified and new files of a branch or since a release, and none without a branch main', () => {
  using scope = new DisposableStack()
  const cwd = scope.adopt(mkdtempSync(join(tmpdir(), 'litebus-changes-')), (folder) => {
    rmSync(folder, { recursive: true })
  })
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...args], {
      cwd,
      stdio: 'pipe',
    })
  const commit = (file: string) => {
    writeFileSync(join(cwd, file), file)
    git('add', file)
    git('commit', '--no-gpg-sign', '-m', file)
  }
  git('init', '-b', 'main')
  commit('old')
  expect(changedPaths(cwd)).toEqual([])
  git('checkout', '-b', 'feature')
  commit('committed ü')
  writeFileSync(join(cwd, 'old'), 'changed')
  writeFileSync(join(cwd, 'new'), '')
  expect(changedPaths(cwd)).toEqual(['committed ü', 'old', 'new'])
  git('branch', '-D', 'main')
  expect(changedPaths(cwd)).toEqual([])

  expect(lastRelease(cwd)).toBeUndefined()
  mkdirSync(join(cwd, 'packages/bus'), { recursive: true })
  commit('packages/bus/CHANGELOG.md')
  commit('later')
  expect(pathsSince(String(lastRelease(cwd)), cwd)).toEqual(['later', 'old', 'new'])
  expect(() => pathsSince('--output=file', cwd)).toThrow('expected a commit of this repository')
})
