import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'

const repository = fileURLToPath(new URL('../../../..', import.meta.url))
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
  'one/test/a-focus.test.ts': `test.only('focused', () => {})`,
  'one/test/blank.test.ts': '',
  'one/test/unselected.test.ts': `test('unselected', () => {})`,
}

interface FileResult {
  readonly name: string
  readonly status: string
  readonly assertionResults: readonly { readonly fullName: string; readonly status: string }[]
}

let rootDir: string
let report: string
let exitCode: number | null
let results: readonly FileResult[]

function runJest(...args: readonly string[]) {
  const config = {
    rootDir,
    displayName: 'unit',
    cacheDirectory: join(rootDir, 'cache'),
    transform: {},
    extensionsToTreatAsEsm: ['.ts'],
    reporters: [join(repository, 'scripts/jest/group-names.js'), 'default'],
    testSequencer: join(repository, 'scripts/jest/sequencer.js'),
  }
  const jest = join(repository, 'node_modules/jest/bin/jest.js')
  return spawnSync(
    process.execPath,
    [
      '--experimental-vm-modules',
      jest,
      '--json',
      '--runInBand',
      `--config=${JSON.stringify(config)}`,
      ...args,
    ],
    { encoding: 'utf8', timeout: 50_000 },
  )
}

beforeAll(() => {
  rootDir = realpathSync(mkdtempSync(join(tmpdir(), 'litebus-groups-')))
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(rootDir, file)), { recursive: true })
    writeFileSync(join(rootDir, file), text)
  }
  const { status, stdout, stderr } = runJest('one/test/[ab]')
  exitCode = status
  report = stderr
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
      'passed: focused',
      'passed: mocks',
      'passed: one/test/a.test.ts first',
      'passed: one/test/b.test.ts has no foreign hook',
      'passed: one/test/b.test.ts shares modules',
    ])
    expect(exitCode).toBe(1)
  })

  test.each([
    ['a syntax error', 'broken'],
    ['no test', 'blank'],
  ])('leave a file with %s to fail alone', (_, file) => {
    const result = results.find(({ name }) => name === join(rootDir, `one/test/${file}.test.ts`))
    expect(result?.status).toBe('failed')
  })

  test('are reported under the folder of their package', () => {
    expect(report).toMatch(/^FAIL unit \S*one(?: \(.*\))?$/m)
    expect(report).not.toMatch(/^FAIL .*\.cjs/m)
  })

  test('are remembered by their files, so that a failure can be run again', () => {
    const failed = JSON.parse(runJest('--onlyFailures', '--listTests').stdout) as string[]
    expect(failed).toContain(join(rootDir, 'one/test/b.test.ts'))
    expect(failed).not.toContain(join(rootDir, 'one/test/awaits.test.ts'))
  })
})
