import type { TimerCall, TimerKey, HandlerIdentity } from '@litebus/core/adapter'
import { idOfSend, nextNumberedId, recordRepeat } from '@litebus/core/internal'

const prefix = 'timer call '

/**
 * A handler's call of `schedule` or `cancel` can get an id, by which the store recognizes the same call in a retry.
 * These properties decide whether the call gets an id, and how the id is derived.
 */
interface TimerCallMarks {
  /**
   * The option `sendKey`. A call's id depends on how many calls for the same timer came before it in the attempt. If
   * this is set, only the calls with the same `sendKey` are counted.
   */
  readonly sendKey?: string | undefined
  /**
   * Set if the call is a trigger, that is, a request for a unique or debounced job. The value is `timer` for
   * a call of `schedule`, and `send` for a `send` with a `uniqueKey`.
   */
  readonly triggers?: 'timer' | 'send' | undefined
  /**
   * True if the call is made in the transaction that completes the handled message.
   *
   * The store records each call's id, and ignores a later call with that id. A handler that postpones its message
   * starts afresh in the next run, so the store then deletes the ids that {@link timerCallsOf} lists. A call with this
   * flag need not be listed: postponing rolls back the transaction in which its id was recorded.
   */
  readonly commitsOnce?: boolean
}

/**
 * Returns the id of a handler's call of `schedule` or `cancel`. The store records these ids, so that a call has no
 * effect when a retry repeats it. A call without an id takes effect in every attempt.
 *
 * The id is derived from the timer, the `sendKey`, and how often this attempt has already called the same method for
 * that timer. It does not depend on the payload or the due time.
 *
 * There are four special cases:
 * - `schedule` can also request a unique or debounced job. Such a call gets an id only if it has a `sendKey`.
 *   Otherwise a new request could be mistaken for a repeated one, and be lost.
 * - A handler may cancel a timer that it has set, for example to clean up after a failure. A retry must then be able
 *   to set the timer again. So for a `cancel`, the field `undoes` of the result lists the ids of the handler's calls
 *   of `schedule`, and the store deletes its records of those ids.
 * - Once an attempt has set and then cancelled a timer, its later calls for that timer get no id. Suppose that a
 *   handler sets a timer, cancels it, and sets it again. The cancel deletes the record of the first call, so a retry
 *   sets and cancels the timer anew. If the third call were then ignored as a repeat, the timer would be lost.
 * - Once `schedule` has requested a unique or debounced job without a `sendKey`, later calls for that key get no id
 *   either. A retry repeats the request, so it must also repeat the calls that followed it.
 */
export function nextTimerCall(
  from: HandlerIdentity,
  kind: 'schedule' | 'cancel',
  { key, contractName, tenantId = '', sendKey, triggers, commitsOnce = false }: TimerKey & TimerCallMarks,
  transaction?: unknown,
): Pick<TimerCall, 'callId' | 'undoes' | 'onRepeat'> {
  const { sent } = from
  const nameOf = (what: string): string => JSON.stringify([what, contractName, tenantId, key])
  const idOf = (what: string, mark: number | string): string =>
    idOfSend({ from, contractName, body: new Uint8Array(), sendKey: nameOf(what) + String(mark) })
  const undoes: string[] = []
  if (kind === 'cancel') {
    const sets = sent.get(nameOf('schedule')) ?? 0
    // Adds the id of each `schedule` call for this timer to `undoes`. The id of call number 0 is added even if this
    // attempt has not called `schedule`, because an earlier attempt may have.
    for (let index = 0; index < Math.max(1, sets); index += 1) undoes.push(idOf('schedule', index))
    if (sent.has(nameOf('has keys'))) for (const id of idsAfter(nameOf('keyed'), from)) undoes.push(id)
    if (sent.has(nameOf('schedule'))) sent.set(nameOf('anew'), 1)
  }
  if (sent.has(nameOf('anew'))) return { undoes }
  // Give each call a number, and derive from it the id by which the store recognizes a repeat. Count even the calls
  // that do not use this id (those with a `sendKey`, or for a unique or debounced job). Otherwise a deployment that
  // adds a `sendKey` between two attempts would change the ids of the later calls.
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
 * The store records the id of each timer call, and ignores a call whose id it already has. This function returns the
 * ids whose records must be deleted after a `postpone`, so that the same calls take effect again in the next run.
 */
export function timerCallsOf(from: HandlerIdentity): string[] {
  return idsAfter(prefix, from)
}

function idsAfter(start: string, { sent }: HandlerIdentity): string[] {
  return [...sent.keys()].filter((name) => name.startsWith(start)).map((name) => name.slice(start.length))
}
