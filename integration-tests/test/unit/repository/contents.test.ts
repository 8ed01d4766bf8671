import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, test } from '@jest/globals'
import { workingFiles } from '../../../../scripts/release/git.ts'

const root = fileURLToPath(new URL('../../../..', import.meta.url))
const files = workingFiles(root)

const forbidden: readonly (readonly [what: string, pattern: RegExp])[] = [
  ['a path of a workplace', /(?<![\w.-])\/(?:work|root|home|Users)\/[\w.-]+|[A-Z]:\\Users\\/],
  ['the host of a registry', /registry\.(?:npmjs|yarnpkg|npmmirror)|npm\.pkg\.github|verdaccio[.:][\w-]+/],
  ['an address in the lock file', /^\s+(?:resolution: \{.*)?tarball: |resolved: /m],
]
const lockFile = 'pnpm-lock.yaml'

function findForbidden(file: string, text: string): readonly string[] {
  return forbidden.flatMap(([what, pattern]) => {
    if (what === 'an address in the lock file' && !file.endsWith(lockFile)) return []
    const found = pattern.exec(text)?.[0]
    return found === undefined ? [] : [`${file} contains ${what}: ${found.trim()}`]
  })
}

describe('the repository', () => {
  test('contains no local workspace paths and no registry hosts', () => {
    const text = files.map((file) => [file, readFileSync(join(root, file), 'utf8')] as const)
    expect(text.flatMap(([file, content]) => findForbidden(file, content))).toEqual([])
  })

  test.each([
    // Assembled at run time, so that this file passes the check too.
    ['a checkout', ['see ', 'work', 'litebus', 'packages'].join('/')],
    ['a home', ['', 'home', 'someone', 'litebus'].join('/')],
    ['a registry', ['https://registry', 'npmjs', 'org/pg'].join('.')],
  ])('would be refused with %s in it', (_, text) => {
    expect(findForbidden('README.md', text)).toHaveLength(1)
  })

  test('would be refused with a download address in its lock file', () => {
    expect(
      findForbidden(lockFile, '    resolution: {integrity: x, tarball: https://host/pg.tgz}'),
    ).toHaveLength(1)
  })
})
