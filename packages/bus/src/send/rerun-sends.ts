/* A rerun with `sends` sends those contracts as new messages, and withholds all others. */
import { AsyncLocalStorage } from 'node:async_hooks'
import type { HandlerIdentity } from '@litebus/core/adapter'
import { executionOf, processWide, type RerunScope } from '@litebus/core/internal'
import type { Outgoing } from './outgoing.ts'

const current = processWide('rerunSender', () => new AsyncLocalStorage<HandlerIdentity | undefined>())

/** Runs the code of a handler or step, so that its scope also covers the calls on the bus itself. */
export function asSender<T>(sender: HandlerIdentity | undefined, work: () => T): T {
  const scope = sender && executionOf(sender).rerun
  return (scope ?? current.getStore()) === undefined ? work() : current.run(sender, work)
}

/** Marks a message as withheld, and counts it, if its sender is in a rerun that does not name its contract. */
export function selectForRerun<TTransaction>(outgoing: Outgoing<TTransaction>): Outgoing<TTransaction> {
  const { from } = outgoing.options
  const sender = from && executionOf(from).rerun ? from : currentSender()
  const scope = sender && executionOf(sender).rerun
  if (sender === undefined || scope === undefined) return outgoing
  const { name } = outgoing.contract
  if (scope.sends.includes(name)) return asNewSend(outgoing, scope)
  const known = scope.withheld.get(sender.handler)
  const counts = known?.sent === sender.sent ? known.counts : new Map<string, number>()
  scope.withheld.set(sender.handler, {
    sent: sender.sent,
    counts: counts.set(name, (counts.get(name) ?? 0) + 1),
  })
  return { ...outgoing, isWithheld: true }
}

/** The sender of a call on the bus itself. What outlives a handler, such as an interval that it has started, has none. */
function currentSender(): HandlerIdentity | undefined {
  const sender = current.getStore()
  return sender && executionOf(sender).rerun?.isRunning === true ? sender : undefined
}

/** Ids derive from the name of the handler, so these repeat in a retry of the copy, but not those of any other run. */
function asNewSend<TTransaction>(
  outgoing: Outgoing<TTransaction>,
  { rerunId }: RerunScope,
): Outgoing<TTransaction> {
  const { from: given } = outgoing.options
  if (given === undefined) return outgoing
  const from = { ...given, handler: `${given.handler} (rerun ${rerunId})`, rerunPosition: undefined }
  return { ...outgoing, options: { ...outgoing.options, from } }
}
