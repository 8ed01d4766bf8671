/* If one of these tests fails, `release:prepare` could skip a stage that a change affects: adjust `scripts/stages/coverage.ts`. */
import { basename, dirname, join } from 'node:path'
import { expect, test } from '@jest/globals'
import { workingFiles } from '../../../../scripts/release/git.ts'
import { coversContent, coversName, loadedBy, onlyUserOf } from '../../../../scripts/stages/coverage.ts'
import { stagesOf, stagesOfRelease } from '../../../../scripts/stages/plan.ts'
import { readSelection } from '../../../../scripts/stages/selection.ts'
import type { Stage } from '../../../../scripts/stages/stage.ts'
import { readPage, root } from '../../../support/readmes/pages.ts'

const stages = stagesOfRelease('')
const namesOf = (some: readonly Stage[]): string[] => some.map(({ name }) => name)
const isTest = (file: string): boolean => file.endsWith('.test.ts')

/** The code of the tests and their helpers, without comments. */
const code = new Map(
  workingFiles(root)
    .filter((file) => /^(?:integration-tests|packages\/[^/]+\/test)\/.*\.[cm]?[jt]s$/.test(file))
    .map((file) => [file, readPage(file).replaceAll(/^ *(?:\/\*|\*|\/\/).*$/gm, '')]),
)

/** Tests start these by name, without a path. */
const workers = [...code.keys()].filter((file) => file.startsWith('integration-tests/fixtures/workers/'))

/** The test files of a stage, and the helpers that they may import or start. */
function usedBy({ args }: Stage): string[] {
  const files = new Set([...args.filter(isTest), ...workers])
  for (const file of files)
    for (const [path] of code.get(file)?.matchAll(/(?<=['"`])[\w./-]+\.[cm]?[jt]s(?=['"`])/g) ?? [])
      files.add(join(dirname(file), path))
  return [...files]
}

const matching = (files: Iterable<string>, pattern: RegExp): string[] =>
  [...files].filter((file) => pattern.test(code.get(file) ?? ''))

test('a release runs every stage, the quick ones first', () => {
  expect(namesOf(stages).slice(0, 5)).toEqual(['build', 'check', 'unit', 'guarantees', 'area:packages'])
  expect(namesOf(stages).toSorted()).toEqual(namesOf(stagesOf(readSelection(['all']), '')).toSorted())
})

test.each([
  ['integration-tests/test/packaging/compatibility/side-by-side.test.ts', ['area:compatibility']],
  ['integration-tests/support/packaging/size-budgets.ts', ['area:packages']],
  ['integration-tests/test/integration/end-to-end/outbox-to-inbox.test.ts', ['guarantees']],
  ['packages/transport-memory/test/conformance.test.ts', ['area:transports']],
  ['packages/core/test/encryption.test.ts', []],
])('%s is covered by the stages that read every file, and by %j', (file, expected) => {
  const covering = stages.filter((stage) => coversContent(stage, file))
  expect(namesOf(covering)).toEqual(['build', 'check', 'unit', ...expected])
})

test('a new test file repeats the test that some stage runs it', () => {
  expect(namesOf(stages.filter((stage) => coversName(stage, 'new.test.ts')))).toEqual(['integration:rest'])
})

test('the stages that do not cover Markdown neither read nor pack it', () => {
  const files = stages.filter((stage) => !coversContent(stage, 'README.md')).flatMap(usedBy)
  expect(matching(new Set(files), /\.md\b|scripts\//)).toEqual([
    // It runs a script of an installed package.
    'integration-tests/support/services/postgres/postgres-binaries.ts',
    // It takes its pages from the git history.
    'integration-tests/support/compatibility/release-checkout.ts',
  ])
})

test('no stage uses a test file of another, except as declared', () => {
  expect(matching(new Set(stages.flatMap(usedBy)), /\.test\.ts|bin\/jest/).toSorted()).toEqual(
    [
      ...Object.keys(loadedBy),
      // It lists the names of the test files.
      'integration-tests/test/integration/scripts/stages.test.ts',
      // They run Jest in a project of their own.
      'integration-tests/test/packaging/packages/tarballs.test.ts',
      'integration-tests/support/packaging/projects.ts',
      // They contain their own names.
      'packages/storage-postgres/test/integration/schema-file.test.ts',
      'integration-tests/test/integration/operations/stalls.test.ts',
    ].toSorted(),
  )
})

test.each(Object.entries(onlyUserOf))('only one test file uses %s', (helper, user) => {
  const files = new Set(stages.flatMap(usedBy))
  expect(matching(files, new RegExp(basename(helper, '.ts')))).toEqual([user])
})
