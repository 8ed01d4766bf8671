/* Tells a send that it belongs to a rerun which sends only some contracts. */
import { AsyncLocalStorage } from 'node:async_hooks'
import type { RerunTerms } from '@litebus/core/adapter'
import { processWide } from '@litebus/core/internal'

/** A handler or one of its steps. */
interface Sender {
  readonly handler: string
  /** New for each attempt. */
  readonly sent: object
}

/** One attempt of a copy. */
export interface RerunScope extends Omit<RerunTerms, 'withheld'> {
  /** The row of the copy. */
  readonly id: string
  readonly rerunId: string
  /** What the last attempt of each sender has withheld, by contract. */
  readonly withheld: Map<string, { readonly sent: object; readonly counts: Map<string, number> }>
  isRunning: boolean
}

const scopeKey = Symbol.for('litebus.rerunScope')
const current = processWide('rerunSender', () => new AsyncLocalStorage<Sender | undefined>())

/** The scope is kept on `sent`, whose properties all copies of a context and all its steps share. */
export function setRerunScope({ sent }: Sender, scope: RerunScope): void {
  Object.defineProperty(sent, scopeKey, { value: scope, configurable: true })
}

/** The scope of a handler or step, if it has one. */
export function rerunScopeOf(sender: Sender | undefined): RerunScope | undefined {
  return (sender?.sent as { readonly [scopeKey]?: RerunScope } | undefined)?.[scopeKey]
}

/** Runs the code of a handler or step, so that its scope also covers the calls on the bus itself. */
export function asSender<T>(sender: Sender | undefined, work: () => T): T {
  return (rerunScopeOf(sender) ?? current.getStore()) === undefined ? work() : current.run(sender, work)
}

/** The sender of such a call. What outlives a handler, such as an interval that it has started, has none. */
export function currentSender(): Sender | undefined {
  const sender = current.getStore()
  return rerunScopeOf(sender)?.isRunning === true ? sender : undefined
}
