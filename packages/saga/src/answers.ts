/* Which instance of a key an answer belongs to. Answers are job reports, failures and replies. */
import type { SagaRecord } from '@litebus/core/adapter'
import { failurePrefix } from '@litebus/core/internal'
import type { Report } from './contracts.ts'
import type { Route } from './options.ts'
import { canRestart } from './replies.ts'
import { mayHaveSent } from './sent-requests.ts'
import type { Turn } from './turn.ts'

/** Whether the message tells of a dead letter. */
export function isFailure({ message }: Turn): boolean {
  return message.contractName.startsWith(failurePrefix)
}

/** The turn of the instance that has asked, or undefined if that is gone. A message that answers nothing stays in `turn`. */
export async function turnOfAsker(turn: Turn, answer: Route | Report): Promise<Turn | undefined> {
  if (await belongsTo(turn.record, turn, answer)) return turn
  const former = await turn.inReplaced()
  return former !== undefined && (await belongsTo(former.record, turn, answer)) ? former : undefined
}

/**
 * The turn that gets a reply. A saga with `restart` has chosen `instance`. In any other, only an operator can have replaced an
 * instance, and a reply to that one goes to the current one, unless its step has `late` or `'asking'`.
 */
export async function turnOfRecipient(turn: Turn, route: Route): Promise<Turn | undefined> {
  const { on } = route
  if (on === undefined) return turn
  const asker = await turnOfAsker(turn, route)
  return (on.instance ?? on.late) !== undefined || isFailure(turn) ? asker : turn
}

async function belongsTo(
  { id, saga, progress }: SagaRecord,
  turn: Turn,
  answer: Route | Report,
): Promise<boolean> {
  if ('instanceId' in answer) return answer.instanceId === id
  // By default, what can start an instance is news for the key, whatever has caused it.
  const byDefault = answer.start !== undefined && !isFailure(turn) ? 'current' : 'asking'
  if ((answer.on?.instance ?? byDefault) === 'current') return true
  const { sagaInstance: sender, sourceId } = turn.message
  if (sender?.saga === saga && sender.key === turn.key) {
    if (sender.id === id) return true
    // Without a handler in between, a step has sent the message to its own key.
    return sender.via === undefined ? !isFailure(turn) : sender.via === progress.startedVia
  }
  const { request } = turn
  if (request === undefined || request.messageId === sourceId || mayHaveSent(progress.requests, request))
    return true
  // Unless the key recurs, a request that the outbox lacks was lost in a restore of this instance.
  return !canRestart(turn.runtime.routes) && !(await turn.hasSent(request.messageId))
}
