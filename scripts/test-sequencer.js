import Sequencer from '@jest/test-sequencer'

const isSuite = ({ path }) => /(?:conformance|broken-\w+)\.test\.ts$/u.test(path)

/** Suites without a service wait for timers: with one in each worker at the same time, the cores would be idle. */
const gap = process.env.LITEBUS_UNIT === '1' ? 12 : 0

/**
 * Starts the conformance suites first. In a fresh clone Jest goes by the size of a file, so these short files with minutes
 * of cases would run last, while the other workers have nothing left to do.
 */
export default class SuitesFirst extends Sequencer {
  sort(tests) {
    const sorted = super.sort(tests)
    const others = sorted.filter((test) => !isSuite(test))
    return [...sorted.filter(isSuite).flatMap((suite) => [suite, ...others.splice(0, gap)]), ...others]
  }
}
