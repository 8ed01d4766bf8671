import { spawnSync } from 'node:child_process'
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { root } from '../../../support/readmes/pages.ts'

const core = join(root, 'packages/core')
const releaseFile = 'src/util/process/release.ts'
const { version } = JSON.parse(await readFile(join(core, 'package.json'), 'utf8')) as { version: string }
const [major = '', minor = ''] = version.split('.')
const next = `${major}.${String(Number(minor) + 1)}`
const copy = await mkdtemp(join(tmpdir(), 'litebus-next-core-'))
afterAll(() => rm(copy, { recursive: true }))
await cp(join(core, 'src'), join(copy, 'src'), { recursive: true })
await writeFile(join(copy, 'package.json'), '{ "type": "module" }')
await writeFile(join(copy, releaseFile), `export const release = '${next}'`)

/** Loads the internals of this core, and then an entry point of its next minor version. */
function loadBeside(entry: string) {
  const imports = [join(core, 'src/internal.ts'), join(copy, 'src', entry)]
  return spawnSync(process.execPath, [...imports.flatMap((file) => ['--import', file]), '--eval', ''], {
    encoding: 'utf8',
  })
}

test('the internals of two minor versions do not load in one process', () => {
  const { status, stderr } = loadBeside('internal.ts')
  expect(stderr).toContain(
    `found some that use @litebus/core ${major}.${minor} and others that use ${next}: update all LiteBus packages together`,
  )
  expect(status).toBe(1)
}, 60_000)

test("a broker's transport may bring another minor version", () => {
  expect(loadBeside('adapter.ts').status).toBe(0)
}, 60_000)
