import { writeFileSync } from 'node:fs'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import type { Stage, StageResult } from '../../../../scripts/stages/stage.ts'
import { describeResult, describeSlowestFiles, summarize } from '../../../../scripts/stages/report.ts'
import { runStages } from '../../../../scripts/stages/run-stages.ts'

let folder: string
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'litebus-stages-'))
})
afterAll(async () => {
  await rm(folder, { recursive: true, force: true })
})

function stage(name: string, code: string, more: Partial<Stage> = {}): Stage {
  return {
    name,
    command: process.execPath,
    args: ['--eval', code],
    environment: { NODE_OPTIONS: '' },
    ...more,
  }
}

function run(...stages: readonly Stage[]): Promise<readonly StageResult[]> {
  return runStages(stages, () => undefined)
}

/** Stands for Jest: writes its results, if any, and exits. */
function jestStage(results: object | undefined, code = 0): Stage {
  const jestResults = join(folder, 'results.json')
  const write = `fs.writeFileSync(...${JSON.stringify([jestResults, JSON.stringify(results)])})`
  return stage('jest', `${results === undefined ? '' : write}; process.exit(${String(code)})`, {
    jestResults,
  })
}

const pass = stage('pass', '')
const fail = stage('fail', 'process.exit(3)')

describe('the runner of the stages', () => {
  test('runs all stages and sums them up, whichever fails', async () => {
    const results = await run(fail, pass, stage('pass too', ''))
    expect(results.map(({ failed }) => failed)).toEqual([1, 0, 0])
    expect(summarize(results)).toBe('2 passed, 1 failed')
  })

  test('waits for a stage in the background, and counts it', async () => {
    expect(summarize(await run(pass, { ...fail, inBackground: true }))).toBe('1 passed, 1 failed')
  })

  test('prints the output of a stage while it is still running', async () => {
    const file = join(folder, 'printed')
    const untilPrinted = `
      console.error('progress')
      setInterval(() => fs.existsSync(${JSON.stringify(file)}) && process.exit(0), 10)
      setTimeout(() => process.exit(1), 20_000)`
    const results = await runStages([stage('waits', untilPrinted)], (text) => {
      if (text.includes('progress')) writeFileSync(file, '')
    })
    expect(summarize(results)).toBe('1 passed, 0 failed')
  })

  test('names each failed test file once in the closing report', async () => {
    const results = await run(
      stage('jest', 'console.log("FAIL unit a\\nPASS unit b\\nFAIL a"); process.exit(1)'),
    )
    expect(results.map(describeResult).join('')).toMatch(/^FAILED {2}jest .* s\nFAIL unit a\n$/)
  })

  test('shows only the NOT RUN lines of a stage that passed', async () => {
    const [result] = await run(
      stage('pass', 'console.log("fine"); console.error("NOT RUN: Kafka: set KAFKA_URL")'),
    )
    if (result === undefined) throw new Error('expected one result')
    expect(describeResult(result)).toMatch(/^passed {2}pass .* s\nNOT RUN: Kafka: set KAFKA_URL\n$/)
  })

  test('fails a stage without running it when its prerequisite failed', async () => {
    const results = await run(fail, { ...pass, needs: ['fail'] })
    expect(results[1]).toMatchObject({ passed: 0, failed: 1, output: 'NOT RUN: pass: needs fail\n' })
  })

  test('counts a program that is not there as a failed stage', async () => {
    const [result] = await run({ name: 'gone', command: join(folder, 'no-such-program'), args: [] })
    expect(result).toMatchObject({ passed: 0, failed: 1 })
  })

  const none = {
    numPassedTests: 0,
    numFailedTests: 0,
    numPendingTests: 0,
    numTodoTests: 0,
    numRuntimeErrorTestSuites: 0,
    testResults: [],
  }
  test.each([
    ['its tests', { ...none, numPassedTests: 7, numFailedTests: 2 }, 1, '7 passed, 2 failed'],
    [
      'a file that broke',
      { ...none, numPassedTests: 7, numRuntimeErrorTestSuites: 1 },
      1,
      '7 passed, 1 failed',
    ],
    [
      'tests left out',
      { ...none, numPassedTests: 7, numPendingTests: 1, numTodoTests: 1 },
      0,
      '7 passed, 2 failed',
    ],
    ['a failure outside of tests', { ...none, numPassedTests: 7 }, 1, '7 passed, 1 failed'],
    ['no test at all', none, 0, '0 passed, 1 failed'],
    ['no result at all', undefined, 0, '0 passed, 1 failed'],
  ])('counts Jest results: %s', async (_, results, code, summary) => {
    expect(summarize(await run(jestStage(results, code)))).toBe(summary)
  })

  test('does not count the results of an earlier run', async () => {
    await writeFile(join(folder, 'results.json'), JSON.stringify({ ...none, numPassedTests: 7 }))
    expect(summarize(await run(jestStage(undefined)))).toBe('0 passed, 1 failed')
  })

  test('lists the slowest files first, also those of a group', async () => {
    const inGroup = (file: string, duration: number) => ({ ancestorTitles: [file, 'a suite'], duration })
    const testResults = [
      { name: resolve('alone.test.ts'), startTime: 1000, endTime: 3500 },
      {
        name: resolve('group.cjs'),
        assertionResults: [
          inGroup('quick.test.ts', 100),
          inGroup('slow.test.ts', 2000),
          inGroup('slow.test.ts', 1000),
        ],
      },
    ]
    const results = await run(pass, jestStage({ ...none, numPassedTests: 4, testResults }))
    expect(results.map(describeSlowestFiles).join('').trim().split(/\n */)).toEqual([
      'Slowest files of jest:',
      '3.0 s  slow.test.ts',
      '2.5 s  alone.test.ts',
      '0.1 s  quick.test.ts',
    ])
  })
})
