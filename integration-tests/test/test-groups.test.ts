import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'

const repository = fileURLToPath(new URL('../..', import.meta.url))
const counter = `import { count } from './counter.ts'`
const files = {
  'one/test/counter.ts': 'export const count = { files: 0, hooks: 0 }',
  'one/test/a.test.ts': `${counter}; count.files++; beforeEach(() => { count.hooks++ }); test('first', () => {})`,
  'one/test/b.test.ts': `${counter}
    test('shares modules', () => expect(count.files).toBe(1))
    test('has no foreign hook', () => expect(count.hooks).toBe(1))
    test('fails', () => expect(1).toBe(2))`,
  'one/test/awaits.test.ts': `const value = Number(\n  await '1',\n)\ntest('awaits', () => expect(value).toBe(1))`,
  'one/test/broken.test.ts': `test('unclosed', () => {`,
  'one/test/a-mock.test.ts': `import { jest } from '@jest/globals'
    jest.unstable_mockModule('./counter.ts', () => ({ count: 'mocked' }))
    test('mocks', async () => expect((await import('./counter.ts')).count).toBe('mocked'))`,
  'one/test/unselected.test.ts': `test('unselected', () => {})`,
}

interface FileResult {
  readonly name: string
  readonly status: string
  readonly assertionResults: readonly { readonly fullName: string; readonly status: string }[]
}

let rootDir: string
let exitCode: number | null
let results: readonly FileResult[]

beforeAll(() => {
  rootDir = realpathSync(mkdtempSync(join(tmpdir(), 'litebus-groups-')))
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(rootDir, file)), { recursive: true })
    writeFileSync(join(rootDir, file), text)
  }
  const config = {
    rootDir,
    cacheDirectory: join(rootDir, 'cache'),
    transform: {},
    extensionsToTreatAsEsm: ['.ts'],
    testSequencer: join(repository, 'scripts/test-sequencer.js'),
  }
  const jest = join(repository, 'node_modules/jest/bin/jest.js')
  const { status, stdout } = spawnSync(
    process.execPath,
    [
      '--experimental-vm-modules',
      jest,
      '--json',
      '--runInBand',
      `--config=${JSON.stringify(config)}`,
      'one/test/[ab]',
    ],
    { env: { ...process.env, LITEBUS_UNIT: '1' }, encoding: 'utf8', timeout: 50_000 },
  )
  exitCode = status
  results = (JSON.parse(stdout) as { testResults: FileResult[] }).testResults
})

afterAll(() => {
  rmSync(rootDir, { recursive: true, force: true })
})

describe('the groups of unit tests', () => {
  test('run each selected test once, with shared modules and the hooks of its own file', () => {
    const tests = results.flatMap(({ assertionResults }) => assertionResults)
    expect(tests.map(({ status, fullName }) => `${status}: ${fullName}`).toSorted()).toEqual([
      'failed: one/test/b.test.ts fails',
      'passed: awaits',
      'passed: mocks',
      'passed: one/test/a.test.ts first',
      'passed: one/test/b.test.ts has no foreign hook',
      'passed: one/test/b.test.ts shares modules',
    ])
    expect(exitCode).toBe(1)
  })

  test('leave a file with a syntax error to fail alone', () => {
    const broken = results.find(({ name }) => name === join(rootDir, 'one/test/broken.test.ts'))
    expect(broken?.status).toBe('failed')
  })
})
