import type { HandlerContext } from '@litebus/core'
import { executionOf, leaseKey, stepHostKey, storedMessageKey, type Execution } from '@litebus/core/internal'

/** Bus and saga packages up to 1.2 read these members of an execution as properties of its context. */
export function addEarlierSymbols(prototype: HandlerContext): void {
  const add = (key: symbol, read: (execution: Execution) => unknown): void => {
    Object.defineProperty(prototype, key, {
      get(this: HandlerContext) {
        return read(executionOf(this))
      },
    })
  }
  add(leaseKey, ({ lease }) => lease)
  add(storedMessageKey, ({ message }) => message)
  add(stepHostKey, ({ stepHost }) => stepHost?.())
}
