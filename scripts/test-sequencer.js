import Sequencer from '@jest/test-sequencer'
import { groupByPackage } from './test-groups.js'

const isSuite = ({ path }) =>
  /(?:conformance|broken-\w+|compatibility|readme-examples)\.test\.ts$/u.test(path)

/**
 * Starts the conformance suites and the documented programs first. In a fresh clone Jest goes by the size of a file, so these
 * short files with many cases would run last, while the other workers have nothing left to do. For the same reason they stay
 * out of the groups of `pnpm unit`.
 */
export default class SuitesFirst extends Sequencer {
  sort(tests) {
    const sorted = super.sort(tests)
    const others = sorted.filter((test) => !isSuite(test))
    return [
      ...sorted.filter(isSuite),
      ...(process.env.LITEBUS_UNIT === '1' ? groupByPackage(others) : others),
    ]
  }
}
