/* Tells a send that it belongs to a rerun which sends only some contracts. */
import { AsyncLocalStorage } from 'node:async_hooks'
import type { HandlerIdentity } from '@litebus/core'
import { executionOf, processWide } from '@litebus/core/internal'

const current = processWide('rerunSender', () => new AsyncLocalStorage<HandlerIdentity | undefined>())

/** Runs the code of a handler or step, so that its scope also covers the calls on the bus itself. */
export function asSender<T>(sender: HandlerIdentity | undefined, work: () => T): T {
  const scope = sender && executionOf(sender).rerun
  return (scope ?? current.getStore()) === undefined ? work() : current.run(sender, work)
}

/** The sender of such a call. What outlives a handler, such as an interval that it has started, has none. */
export function currentSender(): HandlerIdentity | undefined {
  const sender = current.getStore()
  return sender && executionOf(sender).rerun?.isRunning === true ? sender : undefined
}
