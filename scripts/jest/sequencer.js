import { relative } from 'node:path'
import Sequencer from '@jest/test-sequencer'
import { groupByPackage } from './groups.js'
import seconds from './seconds.json' with { type: 'json' }

const secondsOf = ({ path, context }) => seconds[relative(context.config.rootDir, path)] ?? 0

/**
 * Starts the files that take longest first, by the times in `seconds.json`. In a fresh clone Jest goes by the size of a file, so
 * short files with many cases would run last, while the other workers have nothing left to do.
 */
export default class LongestFirst extends Sequencer {
  #isGrouping

  constructor(options) {
    super(options)
    // These options list, match or remember the tests of single files.
    const { listTests, onlyFailures, testNamePattern } = options.globalConfig
    this.#isGrouping = !listTests && !onlyFailures && !testNamePattern
  }

  sort(tests) {
    const {
      long = [],
      grouped = [],
      single = [],
    } = Object.groupBy(super.sort(tests), (test) => {
      if (secondsOf(test) > 0) return 'long'
      return this.#isGrouping && test.context.config.displayName?.name === 'unit' ? 'grouped' : 'single'
    })
    return [
      ...long.toSorted((one, other) => secondsOf(other) - secondsOf(one)),
      ...groupByPackage(grouped),
      ...single,
    ]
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
