import Sequencer from '@jest/test-sequencer'

const isSuite = ({ path }) => /(?:conformance|broken-\w+)\.test\.ts$/u.test(path)

/**
 * Starts the conformance suites first. In a fresh clone Jest goes by the size of a file, so these short files with minutes
 * of cases would run last, while the other workers have nothing left to do.
 */
export default class SuitesFirst extends Sequencer {
  sort(tests) {
    const sorted = super.sort(tests)
    return [...sorted.filter(isSuite), ...sorted.filter((test) => !isSuite(test))]
  }
}
