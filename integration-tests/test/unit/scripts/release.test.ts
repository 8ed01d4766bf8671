import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { git, repositoryUrl } from '../../../../scripts/release/git.ts'
import { pendingChangesets, unreleasedChanges } from '../../../../scripts/release/guards.ts'
import { rewriteLinks } from '../../../../scripts/release/link-tarballs.ts'
import { readReleasedPackages } from '../../../../scripts/release/packages.ts'
import { commitAll } from '../../../support/packaging/snapshot-repository.ts'

const manifest = { name: '@litebus/core', version: '1.0.0', files: ['src', 'CHANGELOG.md'] }
let root: string

async function write(file: string, content: object): Promise<void> {
  const path = join(root, 'packages/core', file)
  await mkdir(dirname(path), { recursive: true })
  await writeFile(path, JSON.stringify(content, undefined, 2))
}
const faults = async (): Promise<readonly string[]> =>
  unreleasedChanges(root, await readReleasedPackages(root))

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'litebus-guards-'))
  git(root, 'init', '--quiet')
  await write('package.json', manifest)
  await commitAll(root, 'Release')
})
afterEach(() => rm(root, { recursive: true }))

test.each([
  ['source', 1, 'src/helper.ts', {}],
  ['dependencies', 1, 'package.json', { ...manifest, dependencies: { pg: '8' } }],
  ['devDependencies', 0, 'package.json', { ...manifest, devDependencies: { pg: '8' } }],
  ['tests', 0, 'test/helper.ts', {}],
])(
  'a change to the %s of a published package has %i faults, committed or not',
  async (_, count, file, content) => {
    await write(file, content)
    expect(await faults()).toHaveLength(count)
    await commitAll(root, 'Change')
    expect(await faults()).toHaveLength(count)
  },
)

test('a changeset that has not been applied is a fault', async () => {
  await write('../../.changeset/config.json', {})
  expect(pendingChangesets(root)).toEqual([])
  await write('../../.changeset/change.md', {})
  expect(pendingChangesets(root)).toEqual([expect.stringContaining('release:prepare')])
})

test('a change between the new version and its tag counts as published', async () => {
  await write('src/helper.ts', {})
  await commitAll(root, 'Change')
  git(root, 'update-ref', 'refs/tags/@litebus/core@1.0.0', 'HEAD')
  expect(await faults()).toEqual([])
})

test.each([
  ['https://user:secret@git.test/acme/litebus.git', 'https://git.test/acme/litebus'],
  ['git@git.test:acme/litebus.git', 'https://git.test/acme/litebus'],
  ['ssh://git@git.test:2222/acme/litebus', 'https://git.test/acme/litebus'],
  ['../litebus', undefined],
])('the remote %s has the web address %s', (remote, url) => {
  git(root, 'remote', 'add', 'origin', remote)
  expect(repositoryUrl(root)).toBe(url)
})

test.each([
  ['https://git.test', '[A](https://git.test/docs/a.md#b) [B](https://git.test/packages/core/b.md)'],
  [undefined, 'A (`docs/a.md#b` in the repository) [B](b.md)'],
])('a packed page has no dead links if the repository is at %s', (base, links) => {
  const kept = ' [C](https://c.test) [D](#d)\n```ts\nhandlers[0](message)\n```'
  expect(rewriteLinks(`[A](../../docs/a.md#b) [B](b.md)${kept}`, 'packages/core/README.md', base)).toBe(
    links + kept,
  )
})
