import { idOfSend } from '../ids/deterministic-ids.ts'
import type { TimerKey } from '../ports/timer-store.ts'
import type { HandlerIdentity } from './handler-context.ts'

const prefix = 'timer call '

/** Identifies a handler's next call for a timer, alike in each attempt. Payload and time often differ, so they are left out. */
export function nextTimerCall(
  from: HandlerIdentity,
  kind: 'schedule' | 'cancel',
  { contractName, key, tenantId = '' }: TimerKey,
): string {
  const counted = JSON.stringify([kind, contractName, tenantId, key])
  const occurrence = from.sent.get(counted) ?? 0
  const id = idOfSend({ from, contractName, body: new Uint8Array(), sendKey: counted + String(occurrence) })
  from.sent.set(counted, occurrence + 1).set(prefix + id, 1)
  return id
}

/** The ids that {@link nextTimerCall} has returned in this run of a handler. */
export function timerCallsOf({ sent }: HandlerIdentity): string[] {
  return [...sent.keys()].filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length))
}
