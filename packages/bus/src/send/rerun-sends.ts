/*
 * Applies the `sends` list of a rerun. In that list, the operator names the contracts that the handlers may send
 * while they run again. Messages of the listed contracts are sent as new messages, and all others are withheld.
 * `features/reruns/reruns.ts` explains reruns.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { type HandlerIdentity, processWide } from '@litebus/core/adapter'
import { executionOf, type RerunScope } from '@litebus/core/internal'
import type { Outgoing } from './outgoing.ts'

const current = processWide('rerunSender', () => new AsyncLocalStorage<HandlerIdentity | undefined>())

/**
 * Records a handler or step as the current sender while `work` runs. During a rerun, an operator can limit the
 * contracts that a handler may send. `bus.send` has no context that tells it about the rerun, so it looks up the
 * current sender.
 */
export function asSender<T>(sender: HandlerIdentity | undefined, work: () => T): T {
  const scope = sender && executionOf(sender).rerun
  return (scope ?? current.getStore()) === undefined ? work() : current.run(sender, work)
}

/**
 * Decides whether an outgoing message is sent or withheld during a rerun. The operator of a rerun can list the
 * contracts that its handlers may send (`scope.sends`). A message of such a contract is sent with a new id. Any other
 * message is marked as withheld, and counted.
 *
 * If no such list applies to the sending handler or step, the message is returned unchanged.
 */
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

/**
 * During a rerun, returns the handler or step that is calling `bus.send`. Returns undefined outside a rerun, or if
 * that handler has already ended, as when the call comes from an interval that it started.
 */
function currentSender(): HandlerIdentity | undefined {
  const sender = current.getStore()
  return sender && executionOf(sender).rerun?.isRunning === true ? sender : undefined
}

/**
 * Adds the id of the rerun to the handler name from which message ids are derived. The message then has the
 * same id in each attempt of this rerun, and another id than in the original run or any other rerun.
 */
function asNewSend<TTransaction>(
  outgoing: Outgoing<TTransaction>,
  { rerunId }: RerunScope,
): Outgoing<TTransaction> {
  const { from: given } = outgoing.options
  if (given === undefined) return outgoing
  const from = { ...given, handler: `${given.handler} (rerun ${rerunId})`, rerunPosition: undefined }
  return { ...outgoing, options: { ...outgoing.options, from } }
}
