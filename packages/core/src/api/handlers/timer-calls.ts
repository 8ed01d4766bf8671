import { idOfSend } from '../../util/ids/deterministic-ids.ts'
import { nextNumberedId, recordRepeat } from '../../util/ids/occurrences.ts'
import type { TimerCall, TimerKey } from '../../ports/timer-store.ts'
import type { HandlerIdentity } from './handler-context.ts'

const prefix = 'timer call '

/** What a call says about itself. */
interface TimerCallMarks {
  /** Identifies the call instead of its number. */
  readonly sendKey?: string | undefined
  /** Set for a trigger: of the timer itself, or of the unique send with the same key. */
  readonly triggers?: 'timer' | 'send' | undefined
}

/**
 * Identifies a handler's call by its timer and by its `sendKey`, or else by the number of earlier calls for that timer, so
 * that a retry repeats the id whatever its payload or time. A trigger without a `sendKey` gets no id: it always takes effect.
 *
 * A handler that cancels its own timer, as when it cleans up after a failure, has undone its calls, and they are forgotten.
 * After a call that each attempt makes anew, the later ones for that timer are not recorded either.
 */
export function nextTimerCall(
  from: HandlerIdentity,
  kind: 'schedule' | 'cancel',
  { key, contractName, tenantId = '', sendKey, triggers }: TimerKey & TimerCallMarks,
  transaction?: unknown,
): Pick<TimerCall, 'callId' | 'undoes' | 'onRepeat'> {
  const { sent } = from
  const nameOf = (what: string): string => JSON.stringify([what, contractName, tenantId, key])
  const idOf = (what: string, mark: number | string): string =>
    idOfSend({ from, contractName, body: new Uint8Array(), sendKey: nameOf(what) + String(mark) })
  const undoes: string[] = []
  if (kind === 'cancel') {
    const sets = sent.get(nameOf('schedule')) ?? 0
    // The first `schedule` may also be that of an earlier attempt.
    for (let index = 0; index < Math.max(1, sets); index += 1) undoes.push(idOf('schedule', index))
    if (sent.has(nameOf('has keys'))) for (const id of idsAfter(nameOf('keyed'), from)) undoes.push(id)
    if (sets > 0) sent.set(nameOf('anew'), 1)
  }
  if (sent.has(nameOf('anew'))) return { undoes }
  // Every call takes a number, since the stored ids of the later ones depend on it.
  const callId = nextNumberedId(from, nameOf(kind), transaction, (index) => idOf(kind, index))
  if (sendKey !== undefined) {
    const keyedId = idOf(triggers === 'send' ? 'keyed send' : 'keyed', sendKey)
    sent.set(nameOf('has keys'), 1)
    sent.set(nameOf('keyed') + keyedId, 1)
    return { callId: keyedId }
  }
  if (triggers === 'timer') sent.set(nameOf('anew'), 1)
  if (triggers !== undefined) return {}
  sent.set(prefix + callId, 1)
  return { callId, undoes, onRepeat: recordRepeat.bind(undefined, from, callId) }
}

/** The ids of the numbered calls that an attempt has made. */
export function timerCallsOf(from: HandlerIdentity): string[] {
  return idsAfter(prefix, from)
}

function idsAfter(start: string, { sent }: HandlerIdentity): string[] {
  return [...sent.keys()].filter((name) => name.startsWith(start)).map((name) => name.slice(start.length))
}
