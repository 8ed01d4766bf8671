import { relative } from 'node:path'
import vm from 'node:vm'
import { TestEnvironment } from 'jest-environment-node'
import { chooseBy, dropRepetitions } from './repetitions.js'
import { otherValuesOf, suite } from './suites.js'

/** Jest's environment for Node, with an ordinary global object, and with what `support/spread.ts` needs. */
export default class Environment extends TestEnvironment {
  #file
  #state
  #dimensionsOf = new Map()

  constructor(config, context) {
    // In Jest's own global object, every read of a global such as `Math` goes through an interceptor in native code.
    // Jest has no option for that, so `createContext` is replaced during construction. `globalsCleanup` has no effect then.
    const { createContext } = vm
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY)
    try {
      super(config, context)
    } finally {
      vm.createContext = createContext
    }
    const { rootDir, testEnvironmentOptions } = config.projectConfig
    const { value } = testEnvironmentOptions
    const file = (this.#file = relative(rootDir, context.testPath))
    this.global.litebusRun = {
      hasTools: suite.hasTools,
      declare: (weights) => {
        this.#dimensionsOf.getOrInsert(this.#state.currentDescribeBlock, []).push(weights)
      },
      pick(values) {
        if (values.includes(value)) return value
        const others = suite.hasAllValues(file) ? [] : otherValuesOf(file)
        return chooseBy(
          `${suite.seed} ${file}`,
          values.filter((one) => one === values[0] || others.includes(one)),
        )
      },
    }
  }

  handleTestEvent({ name }, state) {
    this.#state = state
    if (name !== 'run_start') return
    const root = state.rootDescribeBlock
    // A group of `groups.js` has a block for each of its files.
    const files = this.#file.endsWith('.cjs')
      ? root.children.map((one) => [one.name, one])
      : [[this.#file, root]]
    for (const [file, block] of files)
      if (!suite.hasAllValues(file)) dropRepetitions(block, this.#dimensionsOf, suite.seed)
  }
}
