import { idOfSend } from '../../util/ids/deterministic-ids.ts'
import { nextOccurrence } from '../../util/ids/occurrences.ts'
import type { TimerCall, TimerKey } from '../../ports/timer-store.ts'
import type { HandlerIdentity } from './handler-context.ts'

const prefix = 'timer call '

/**
 * Identifies a handler's call by its timer and by the number of earlier calls for that timer, so that a retry repeats
 * the id whatever its payload or time. A handler that cancels its own timer, as when it cleans up after a failure, has
 * undone its calls: they are forgotten, and the later ones of that attempt are not recorded.
 */
export function nextTimerCall(
  from: HandlerIdentity,
  kind: 'schedule' | 'cancel',
  { key, contractName, tenantId = '' }: TimerKey,
  transaction?: unknown,
): Pick<TimerCall, 'callId' | 'undoes'> {
  const nameOf = (what: string): string => JSON.stringify([what, contractName, tenantId, key])
  const countOf = (what: string): number => from.sent.get(nameOf(what)) ?? 0
  const idOf = (what: string, index: number): string =>
    idOfSend({ from, contractName, body: new Uint8Array(), sendKey: nameOf(what) + String(index) })
  // The first `schedule` may also be that of an earlier attempt.
  const length = kind === 'cancel' ? Math.max(1, countOf('schedule')) : 0
  const undoes = Array.from({ length }, (_, index) => idOf('schedule', index))
  if (kind === 'cancel' && countOf('schedule') > 0) from.sent.set(nameOf('undone'), 1)
  if (countOf('undone') > 0) return { undoes }
  const callId = idOf(kind, nextOccurrence(from, nameOf(kind), transaction))
  from.sent.set(prefix + callId, 1)
  return { callId, undoes }
}

/** The ids of the calls that an attempt has made. */
export function timerCallsOf({ sent }: HandlerIdentity): string[] {
  return [...sent.keys()].filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length))
}
