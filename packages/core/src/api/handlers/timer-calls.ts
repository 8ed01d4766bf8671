import { executionOf } from '../../execution/execution.ts'
import { idOfSend, nextNumberedId, recordRepeat } from '../../util/ids/deterministic-ids.ts'
import type { TimerCall, TimerKey } from '../../ports/timer-store.ts'
import type { HandlerIdentity } from './handler-context.ts'

const prefix = 'timer call '

/** The properties of a call of `schedule` or `cancel` that decide whether and how it gets an id. */
interface TimerCallMarks {
  /** The option `sendKey`. The calls with each send key are numbered separately. */
  readonly sendKey?: string | undefined
  /**
   * Set if the call is a trigger, that is, a request for a unique or debounced job. The value is `timer` for
   * a call of `schedule`, and `send` for a `send` with a `uniqueKey`.
   */
  readonly triggers?: 'timer' | 'send' | undefined
  /**
   * Whether the call is in the transaction that completes the handled message. The store keeps a record of
   * each call, by which it recognizes a repeat. A `postpone` rolls this transaction back together with that
   * record, so the record need not be deleted afterwards.
   */
  readonly commitsOnce?: boolean
}

/**
 * Returns the id of a handler's call of `schedule` or `cancel`, by which the store recognizes that a retry
 * repeats the call. The id is derived from the timer, the `sendKey`, and the number of such calls earlier in
 * the attempt. It does not depend on the payload or the due time. A request for a unique or debounced job
 * gets no id unless it has a `sendKey`, so it takes effect in every attempt.
 *
 * A handler may cancel a timer that it has set, for example to clean up after a failure. That undoes its
 * calls of `schedule`, so `undoes` lists their ids, and the store forgets them. After such a `cancel`, or
 * after a unique or debounced `schedule` without a `sendKey`, the attempt's later calls for that timer get no
 * id either, and take effect in every attempt.
 */
export function nextTimerCall(
  from: HandlerIdentity,
  kind: 'schedule' | 'cancel',
  { key, contractName, tenantId = '', sendKey, triggers, commitsOnce = false }: TimerKey & TimerCallMarks,
  transaction?: unknown,
): Pick<TimerCall, 'callId' | 'undoes' | 'onRepeat'> {
  const { sent } = from
  const nameOf = (what: string): string => JSON.stringify([what, contractName, tenantId, key])
  const idOf = (what: string, mark: number | string, caller = from): string =>
    idOfSend({ from: caller, contractName, body: new Uint8Array(), sendKey: nameOf(what) + String(mark) })
  const undoes: string[] = []
  if (kind === 'cancel') {
    for (const caller of withFailedSteps(from)) {
      const sets = caller.sent.get(nameOf('schedule')) ?? 0
      // Even if this attempt has not called `schedule`, an earlier attempt may have, so the first id is
      // always listed.
      for (let index = 0; index < Math.max(1, sets); index += 1) undoes.push(idOf('schedule', index, caller))
      if (caller.sent.has(nameOf('has keys')))
        for (const id of idsAfter(nameOf('keyed'), caller)) undoes.push(id)
    }
    if (sent.has(nameOf('schedule'))) sent.set(nameOf('anew'), 1)
  }
  if (sent.has(nameOf('anew'))) return { undoes }
  // Numbers the call, and derives an id from that number. A call with a `sendKey`, or for a unique or
  // debounced job, does not use this id but still takes a number. Otherwise the later calls would get other
  // ids than those that are already stored for them.
  const callId = nextNumberedId(from, nameOf(kind), transaction, (index) => idOf(kind, index))
  if (sendKey !== undefined) {
    const what = `keyed ${kind === 'cancel' ? kind : (triggers ?? 'timer')} ${sendKey}`
    const keyedId = nextNumberedId(from, nameOf(what), transaction, (index) => idOf(what, index))
    if (kind === 'cancel') return { callId: keyedId, undoes }
    if (triggers !== undefined) sent.set(prefix + keyedId, 1)
    sent.set(nameOf('has keys'), 1)
    sent.set(nameOf('keyed') + keyedId, 1)
    return { callId: keyedId }
  }
  if (triggers === 'timer') sent.set(nameOf('anew'), 1)
  if (triggers !== undefined) return {}
  if (!commitsOnce) sent.set(prefix + callId, 1)
  return { callId, undoes, onRepeat: recordRepeat.bind(undefined, from, callId) }
}

/**
 * Returns the ids of an attempt's timer calls that the store has to forget after a `postpone`, so that the
 * same calls take effect again in the next run.
 */
export function timerCallsOf(from: HandlerIdentity): string[] {
  return withFailedSteps(from).flatMap((caller) => idsAfter(prefix, caller))
}

function withFailedSteps(from: HandlerIdentity): HandlerIdentity[] {
  return [from, ...(executionOf(from).failedSteps?.() ?? [])]
}

function idsAfter(start: string, { sent }: HandlerIdentity): string[] {
  return [...sent.keys()].filter((name) => name.startsWith(start)).map((name) => name.slice(start.length))
}
