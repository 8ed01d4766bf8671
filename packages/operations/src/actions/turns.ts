/* The calls with one action id take turns, in all processes, and all must have the same fields. */
import { hash } from 'node:crypto'
import { InvalidOperationError, systemClock } from '@litebus/core'
import { errorFields, sleep, type ActionClaims } from '@litebus/core/adapter'
import { definedOptions, uuidV7 } from '@litebus/core/internal'
import { note } from '../notes/note.ts'
import { RefusedActionError } from '../notes/refusal.ts'
import type { Context } from '../options.ts'
import type { Action } from './types.ts'

/** After a crash, the next call waits this long at most. */
const leaseMs = 10_000
const renewMs = 2500
const pollMs = { first: 20, most: 1000 }

/** These only say how fast an action runs, or check its input, so a later call may change them. */
const unbound: readonly string[] = [
  ...['stages', 'ratePerSecond', 'maxFailures', 'watchMs'],
  ...['idleTimeoutMs', 'recordOnly', 'services', 'asTyped'],
]

/** The turn of one call. */
export interface Turn extends AsyncDisposable {
  /** Aborts if another call has taken over, because this one could not renew its turn in time. */
  readonly lost: AbortSignal
  /** What the end of the turn records. An id stays unused until its first call may have changed something. */
  end: Parameters<ActionClaims['release']>[1]
  /** Whether no earlier call has used the id. */
  readonly isFirst: boolean
}

/**
 * Waits until no other call with this id is running. The waits are in real time, since a test's clock would not move meanwhile.
 *
 * @throws RefusedActionError if the id belongs to other fields.
 */
export async function takeTurn(
  { store: { claims }, words, logger }: Context,
  action: Action,
  actionId: string,
  signal: AbortSignal | undefined,
): Promise<Turn> {
  const claim = { actionId, fields: digestOf(actionId, action), owner: uuidV7() }
  let state = await claims.claim(claim, leaseMs)
  for (let waitMs = pollMs.first; state === 'busy'; waitMs = Math.min(2 * waitMs, pollMs.most)) {
    await sleep(systemClock, waitMs, signal)
    signal?.throwIfAborted()
    state = await claims.claim(claim, leaseMs)
  }
  if (state === 'otherFields') throw new RefusedActionError(note('idOfOtherAction'), words)
  const [lost, ended] = [new AbortController(), new AbortController()]
  const renewing = (async () => {
    for (;;) {
      await sleep(systemClock, renewMs, ended.signal)
      if (ended.signal.aborted) return
      // If the storage is unavailable, the action itself fails, and reports that.
      if ((await claims.claim(claim, leaseMs).catch(() => undefined)) === 'busy')
        lost.abort(
          new InvalidOperationError(
            'Another call with this action id has taken over: repeat this one for the result',
          ),
        )
    }
  })()
  const turn: Turn = {
    lost: lost.signal,
    isFirst: state === 'new',
    end: { isUnused: state === 'new' },
    async [Symbol.asyncDispose]() {
      ended.abort()
      await renewing
      // An action that has committed has not failed, and its turn expires by itself.
      await claims.release(claim, turn.end).catch((error: unknown) => {
        logger.warn('the end of an action could not be recorded', { actionId, ...errorFields(error) })
      })
    },
  }
  return turn
}

/** The id salts the digest, since the fields can have a payload. */
function digestOf(actionId: string, action: Action): string {
  const fields = Object.entries<unknown>({ axis: 'inbox', ...definedOptions<object>(action) })
    .filter(([name]) => !unbound.includes(name))
    .map(([name, value]) => [name, canonical(name, value)] as const)
  const sorted = (_: string, value: unknown): unknown =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))
      : typeof value === 'bigint'
        ? String(value)
        : value
  return hash('sha256', JSON.stringify([actionId, Object.fromEntries(fields)], sorted), 'base64url')
}

function canonical(name: string, value: unknown): unknown {
  if (name === 'contract') return (Object(value) as { name?: unknown }).name ?? value
  if (name === 'body' && (typeof value === 'string' || ArrayBuffer.isView(value)))
    return hash('sha256', value as string | Uint8Array)
  return name === 'ids' && Array.isArray(value) ? value.map((id) => String(id).toLowerCase()).sort() : value
}
