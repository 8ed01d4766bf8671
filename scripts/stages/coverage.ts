/*
 * Which files can change the result of a stage. A stage covers every file, unless a rule here excludes it.
 * `integration-tests/test/unit/scripts/coverage.test.ts` checks the rules against the imports and paths in the tests.
 */
import { matchesGlob } from 'node:path'
import type { Part } from './selection.ts'
import type { Stage } from './stage.ts'

/** All other stages read pages of the manual, or pack the READMEs. */
const withoutMarkdown: readonly string[] = [
  'area:delivery',
  'area:model',
  'area:conditions',
  'area:mysql-versions',
  'area:mysql-faults',
] satisfies Part[]

/** Helpers that a single test file uses. */
export const onlyUserOf: Readonly<Record<string, string>> = {
  'integration-tests/support/packaging/size-budgets.ts':
    'integration-tests/test/packaging/packages/tarballs.test.ts',
}

/** Test files that load other test files. */
export const loadedBy: Readonly<Record<string, string>> = {
  'integration-tests/test/brokers/repository/conformance-coverage.test.ts':
    'packages/*/test/{,brokers/}conformance.test.ts',
}

/** This test checks that some stage runs each test file. */
const listsTests = 'integration-tests/test/integration/scripts/stages.test.ts'

const isTest = (file: string): boolean => file.endsWith('.test.ts')

/** Whether the content of a file can change the result of a stage. */
export function coversContent({ name, args }: Stage, file: string): boolean {
  // The static checks and the tests in `unit/repository` read every file. Their stages list no test files.
  if (!args.some(isTest)) return true
  if (file.endsWith('.md')) return !withoutMarkdown.includes(name)
  const test = onlyUserOf[file] ?? file
  if (!isTest(test) || args.includes(test)) return true
  return Object.entries(loadedBy).some(([loader, glob]) => args.includes(loader) && matchesGlob(test, glob))
}

/** Whether the result of a stage depends on the existence of a file, whatever its content. */
export function coversName({ args }: Stage, file: string): boolean {
  return isTest(file) && args.includes(listsTests)
}
