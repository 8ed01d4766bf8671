import Sequencer from '@jest/test-sequencer'
import { groupByPackage } from './test-groups.js'

const longFiles = [
  /(?:conformance|broken-\w+|examples|tarballs|installs?|upgrades)\.test\.ts$/u,
  /\/docs\/(?:nestjs|site)\.test\.ts$/u,
  /\/model\/\w+\.test\.ts$/u,
  /\/integration\/(?:libraries\/transactions|workflows\/reference)\.test\.ts$/u,
  /\/compatibility\/(?:\w+-releases?|services)\.test\.ts$/u,
  /\/faults\/\w+\/(?:dying-\w+|three-services|large-backlog)\.test\.ts$/u,
]
const isSuite = ({ path }) => longFiles.some((pattern) => pattern.test(path))

/**
 * Starts the files that take longest first. In a fresh clone Jest goes by the size of a file, so these short files with many
 * cases would run last, while the other workers have nothing left to do. For the same reason they stay out of the groups of
 * the unit tier.
 */
export default class SuitesFirst extends Sequencer {
  #isGrouping

  constructor(options) {
    super(options)
    // These options list, match or remember the tests of single files.
    const { listTests, onlyFailures, testNamePattern } = options.globalConfig
    this.#isGrouping = !listTests && !onlyFailures && !testNamePattern
  }

  sort(tests) {
    const sorted = super.sort(tests)
    const others = sorted.filter((test) => !isSuite(test))
    const { grouped = [], single = [] } = Object.groupBy(others, (test) =>
      this.#isGrouping && test.context.config.displayName?.name === 'unit' ? 'grouped' : 'single',
    )
    return [...sorted.filter(isSuite), ...groupByPackage(grouped), ...single]
  }

  /** Records the result of a group for each of its files, where `--onlyFailures` looks for it. */
  cacheResults(tests, results) {
    const filesOf = new Map(
      tests.flatMap((test) => [test.path, test.folder].map((name) => [name, test.members ?? [test]])),
    )
    const testResults = results.testResults.flatMap((result) =>
      (filesOf.get(result.testFilePath) ?? []).map(({ path }) => ({ ...result, testFilePath: path })),
    )
    super.cacheResults(
      tests.flatMap((test) => test.members ?? [test]),
      { ...results, testResults },
    )
  }
}
