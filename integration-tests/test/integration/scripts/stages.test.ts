import { execFileSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { relative } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import { areas, filesOf, gateFiles } from '../../../../scripts/stages/areas.ts'
import { stagesOf } from '../../../../scripts/stages/plan.ts'
import { describeOtherParts, describeSelection, readSelection } from '../../../../scripts/stages/selection.ts'
import { readPage, root } from '../../../support/readmes/pages.ts'

const stagesFor = (...args: string[]) => stagesOf(readSelection(args), '')
const namesFor = (...args: string[]) => stagesFor(...args).map(({ name }) => name)

/** The files that Jest runs with these arguments. */
function listTests(...args: string[]): string[] {
  const listing = ['--run', 'jest', '--', '--listTests', '--json', ...args]
  const output = execFileSync(process.execPath, listing, { cwd: root, encoding: 'utf8', stdio: 'pipe' })
  return (JSON.parse(output) as string[]).map((file) => relative(root, file))
}

describe('the test command', () => {
  test('runs the quick parts by default, announces them, and says how to run the others', () => {
    expect(namesFor()).toEqual(['quick'])
    expect(describeSelection(readSelection([]))).toMatch(/unit tests.*guarantees .*minute/s)
    expect(describeOtherParts(readSelection([]))).toContain('.ci/run')
    expect(describeOtherParts(readSelection(['all']))).toBe('')
  })

  test('rejects an unknown part or area instead of running fewer tests', () => {
    expect(() => readSelection(['unit', 'broker'])).toThrow('found broker:')
    expect(() => readSelection(['area:unit'])).toThrow(/the areas .*model, .*found unit:/)
  })

  test.each(['check', 'packaging', 'gate', 'area:packages'])('finishes the build before %s', (part) => {
    expect(stagesFor('unit', part)[0]).toEqual({
      name: 'build',
      command: process.execPath,
      args: ['--run', 'build', '--'],
    })
  })

  test('runs the gate and every area for a release', () => {
    expect(namesFor('all')).toEqual(
      namesFor('unit', 'integration', 'check', 'gate', ...areas.map((area) => `area:${area}`)),
    )
  })
})

describe('.ci/run', () => {
  test('calls pnpm test, and runs each file of the gate and of the tiers unit and integration once', () => {
    const calls = [...readPage('.ci/run').matchAll(/^stage .*"\$\{pnpm\[@\]\}" test(.*)$/gm)].map(
      ([, words = '']) => words.split(' ').filter(Boolean),
    )
    expect(calls).toContainEqual([])
    // The further areas depend on the branch.
    expect(calls.flat()).toContain('area:changed')
    const files = calls
      .flatMap((words) => stagesFor(...words.filter((word) => word !== 'area:changed')))
      .filter(({ jestResults }) => jestResults !== undefined)
      .flatMap(({ args }) => listTests('--runTestsByPath', ...args.filter((arg) => arg.endsWith('.test.ts'))))
    expect(files.toSorted()).toEqual(
      [...listTests('--selectProjects', 'unit', 'integration'), ...gateFiles].toSorted(),
    )
  })
})

describe('the areas of scripts/stages/areas.ts', () => {
  test('leave no test file out: each belongs to the gate, to one area, or to the long tests', () => {
    const named = stagesFor('gate', 'area:all')
      .filter(({ environment = {} }) => Object.keys(environment).length === 0)
      .flatMap(({ args }) => args.filter((arg) => arg.endsWith('.test.ts')))
    const files = globSync('{packages/*,examples/*,benchmarks,integration-tests,scripts}/**/*.test.ts', {
      cwd: root,
      exclude: (path) => /(?:^|\/)(?:node_modules|dist)$/.test(path),
    }).filter((file) => !/^(?:packages\/[^/]+|integration-tests)\/test\/long\//.test(file))
    expect([...listTests('--selectProjects', 'unit', 'integration'), ...named].toSorted()).toEqual(
      files.toSorted(),
    )
    // Jest would silently leave out a file that none of its projects has.
    expect(listTests('--runTestsByPath', ...named).toSorted()).toEqual(named.toSorted())
  })

  test.each(areas)('include %s, which has tests', (area) => {
    expect(filesOf(area)).not.toEqual([])
  })

  test('all run on GitHub', () => {
    const listed = /^ +area:\s+\[([^\]]+)\]/m.exec(readPage('.github/workflows/checks.yml'))?.[1]
    expect(listed?.match(/[\w-]+/g)).toEqual(areas)
  })
})
