import { readFile } from 'node:fs/promises'
import { relative } from 'node:path'
import type { FileTime, StageResult } from './stage.ts'

interface JestResults {
  readonly numPassedTests: number
  readonly numFailedTests: number
  readonly numPendingTests: number
  readonly numTodoTests: number
  readonly numRuntimeErrorTestSuites: number
  readonly testResults: readonly FileResult[]
}

interface FileResult {
  readonly name: string
  readonly startTime: number
  readonly endTime: number
  readonly assertionResults: readonly {
    readonly ancestorTitles: readonly string[]
    readonly duration?: number | null
  }[]
}

/**
 * Counts and times from Jest's results. A file that broke before its tests counts as a failure, and so does a test left out,
 * because nothing is skipped here. A failed run without a failed test is one failure, as is a run without results.
 */
export async function readJestResults(
  file: string,
  succeeded: boolean,
): Promise<Pick<StageResult, 'passed' | 'failed' | 'files'>> {
  let results: JestResults
  try {
    results = JSON.parse(await readFile(file, 'utf8')) as JestResults
  } catch {
    return { passed: 0, failed: 1 }
  }
  const { numFailedTests, numPendingTests, numTodoTests, numRuntimeErrorTestSuites } = results
  const failed = numFailedTests + numPendingTests + numTodoTests + numRuntimeErrorTestSuites
  const nothingRan = results.numPassedTests + failed === 0
  return {
    passed: results.numPassedTests,
    failed: failed === 0 && (!succeeded || nothingRan) ? 1 : failed,
    files: results.testResults.flatMap(timesOf),
  }
}

/** A group of `test-groups.js` has a `describe` per file. Such a file takes the time of its tests. */
function timesOf({ name, startTime, endTime, assertionResults }: FileResult): readonly FileTime[] {
  if (name.endsWith('.test.ts')) return [{ path: relative('.', name), seconds: (endTime - startTime) / 1000 }]
  return [...Map.groupBy(assertionResults, ({ ancestorTitles }) => ancestorTitles[0] ?? name)].map(
    ([path, tests]) => ({
      path,
      seconds: tests.reduce((total, { duration }) => total + (duration ?? 0), 0) / 1000,
    }),
  )
}
