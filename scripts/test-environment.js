import vm from 'node:vm'
import { TestEnvironment } from 'jest-environment-node'

/**
 * Jest's environment for Node with an ordinary global object. In Jest's own, every read of a global such as `Math` goes
 * through an interceptor in native code. Jest has no option for that, so `createContext` is replaced during construction.
 * Jest's `globalsCleanup`, which needs its own global object, has no effect then.
 */
export default class OrdinaryGlobal extends TestEnvironment {
  constructor(config, context) {
    const { createContext } = vm
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY)
    try {
      super(config, context)
    } finally {
      vm.createContext = createContext
    }
  }
}
