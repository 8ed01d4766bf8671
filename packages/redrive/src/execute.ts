import type { Clock } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import type { ApprovedGroup } from './approved.ts'
import type { RedrivePace, RedriveRequest } from './arguments.ts'
import { auditOutcomes, type BatchParts, type MovedLetter } from './batch.ts'
import type { DeadLetter } from './dead-letter.ts'
import { maxBatch } from './guard.ts'
import { KeyOrder } from './key-order.ts'
import { presentLetters } from './plan.ts'
import { familyMover } from './relatives.ts'

/** The result of redriving one group. */
export interface GroupReport {
  /** Id of the group. */
  readonly groupId: string
  /** Dead letters selected for the redrive. */
  readonly chosen: number
  /** Dead letters that were moved. */
  readonly moved: number
  /** Moved messages that their receiver had already handled. */
  readonly absorbed: number
  /** Moved messages that were handled successfully, as far as a store shows it. */
  readonly completed: number
  /** Moved jobs that have got further in their steps, but are unfinished; absent if there are none. */
  readonly advanced?: number
  /** Moved messages that failed again. */
  readonly failedAgain: number
  /** Dead letters that could not be moved, counted by failure code. */
  readonly kept: Readonly<Record<string, number>>
  /** Why the group was stopped early; absent if all its dead letters were tried. */
  readonly stoppedBecause?: string
}

/** Dependencies for redriving the groups of one place. */
export interface StageParts extends BatchParts {
  readonly request: RedriveRequest
  readonly pace: Required<RedrivePace>
  /** Shared by all groups: the limit is that of the whole redrive. */
  readonly limiter: RateLimiter
  /** Ends the redrive between two batches. */
  readonly signal: AbortSignal | undefined
  /** Throws when a batch may not be changed. */
  readonly guard: (letters: readonly DeadLetter[]) => void
  /** Called if outcomes cannot be audited. The redrive continues, since its role may only be allowed to append. */
  readonly onUnaudited: (error: unknown) => void
  /** Called after each batch. */
  readonly onProgress: (report: GroupReport) => void
}

/** Resolves when `count` messages may be sent, or the signal aborts. */
type RateLimiter = (count: number, signal: AbortSignal | undefined) => Promise<void>

/** Limits the average messages per second, without a burst after a pause. */
export function createRateLimiter(ratePerSecond: number, clock: Clock): RateLimiter {
  let nextMs = Number.NEGATIVE_INFINITY
  return async (count, signal) => {
    const waitMs = nextMs - clock.monotonic()
    if (waitMs > 0) await sleep(clock, waitMs, signal)
    nextMs = Math.max(nextMs, clock.monotonic()) + (count / ratePerSecond) * 1000
  }
}

/** What the groups of one place share. */
interface GroupParts extends StageParts {
  readonly order: KeyOrder
  readonly all: readonly DeadLetter[]
  readonly moveBatch: ReturnType<typeof familyMover>
}

const pollMs = 500

/** Codes of dead letters that were not removed, but do not hold up their key: they are gone, or were published. */
const releasesKey = /^(?:GONE_MEANWHILE$|LETTER_GONE$|SETTLEMENT_)/u

/**
 * Redrives the groups of one place in turn. A group pauses while its dead letters wait for earlier ones of their keys
 * in other groups. The earliest dead letter never waits, so each round makes progress.
 */
export async function redriveGroups(
  groups: readonly ApprovedGroup[],
  parts: StageParts,
): Promise<readonly GroupReport[]> {
  const all = groups.flatMap(({ letters }) => letters)
  const approved = new Set(all)
  const order = new KeyOrder(
    presentLetters(parts.open, parts.history).filter((letter) => approved.has(letter)),
  )
  const moveBatch = familyMover(
    { ...parts, selected: new Set(all.map(({ letterId }) => letterId)) },
    async (batch) => {
      await parts.limiter(batch.length, parts.signal)
      parts.signal?.throwIfAborted()
      parts.guard(batch)
    },
  )
  const groupParts = { ...parts, order, all, moveBatch }
  const runs = new Map(groups.map((group) => [group, redriveGroup(group, groupParts)]))
  const reports: GroupReport[] = []
  while (runs.size > 0) {
    for (const [group, run] of runs) {
      const step = await run.next()
      if (step.done !== true) continue
      runs.delete(group)
      reports.push(step.value)
      for (const letter of group.letters) if (order.isWaiting(letter)) order.block(letter)
    }
  }
  return reports
}

/** What to do about messages that have failed again, `final` of them in a step that stays failed. */
function adviceOn(failedAgain: number, final: number): string {
  const rerun = `no redrive repeats the failed step of ${String(final)}, so rerun those from a step`
  const advice = [...(final < failedAgain ? ['fix the cause'] : []), ...(final > 0 ? [rerun] : [])]
  return `${advice.join('; ')}, then redrive the rest`
}

/** Redrives one group in stages; stops if more than `maxFailures` messages fail again. Yields to let other groups run. */
async function* redriveGroup(
  { groupId, letters, missing }: ApprovedGroup,
  { order, all, moveBatch, ...parts }: GroupParts,
): AsyncGenerator<void, GroupReport, undefined> {
  const { pace, open, clock, redriveId, target, onProgress } = parts
  const move = { redriveId, ...(target === undefined ? {} : { target }) }
  const since = new Date(clock.now())
  const moved: MovedLetter[] = []
  const kept: Record<string, number> = missing === 0 ? {} : { GONE_MEANWHILE: missing }
  const watched = { completed: 0, advanced: 0, failedAgain: 0 }
  /** Moved messages without an outcome yet; only these are polled again. */
  let pending: DeadLetter[] = []
  /** How many of those that failed again did so in a step which no redrive repeats. */
  let final = 0
  /** How many of `pending` are known to be waiting for a handler. */
  let waiting = 0
  const report = (stoppedBecause?: string): GroupReport => ({
    groupId,
    chosen: letters.length + missing,
    moved: moved.length,
    absorbed: moved.filter(({ result }) => result.kind === 'absorbed').length,
    completed: watched.completed,
    ...(watched.advanced > 0 && { advanced: watched.advanced }),
    failedAgain: watched.failedAgain,
    kept: { ...kept },
    ...(stoppedBecause === undefined ? {} : { stoppedBecause }),
  })
  const watch = async (isLastLook = false): Promise<void> => {
    const left: DeadLetter[] = []
    waiting = 0
    for (let start = 0; start < pending.length; start += lookAt) {
      const asked = pending.slice(start, start + lookAt)
      // Read first, so that a failure in between is not taken for a wait.
      const advanced = await open.relatives?.advanced(asked, isLastLook)
      const states = await open.aftermath(asked, since, move)
      await auditOutcomes(asked, states, parts).catch(parts.onUnaudited)
      const again = asked.filter((_, index) => states[index] === 'failedAgain')
      if (again.length > 0) final += (await open.relatives?.finalFailures?.(again))?.size ?? 0
      asked.forEach((letter, index) => {
        const told = states[index] ?? 'untold'
        const state = told === 'pending' && advanced?.has(letter.messageId) === true ? 'advanced' : told
        if (state === 'pending') waiting += 1
        if (state === 'pending' || state === 'untold') left.push(letter)
        else watched[state] += 1
        if (state === 'failedAgain' && watched.failedAgain > pace.maxFailures) order.block(letter)
      })
    }
    pending = left
  }
  const failed = (): string | undefined =>
    watched.failedAgain > pace.maxFailures
      ? `${String(watched.failedAgain)} of ${String(moved.length)} failed again: ${adviceOn(watched.failedAgain, final)}`
      : undefined

  if (letters.length === 0)
    return report('another process has removed these dead letters, or is holding them')
  const chunkSize = Math.max(1, Math.min(maxBatch, Math.floor(pace.ratePerSecond)))
  const hasWaiting = (): boolean => letters.some((letter) => order.isWaiting(letter))
  /** Moves up to `most` dead letters; returns how many were tried. */
  const moveNext = async (most: number): Promise<number> => {
    const { ready, blocked } = order.next(letters)
    if (blocked > 0) kept['KEY_BLOCKED'] = (kept['KEY_BLOCKED'] ?? 0) + blocked
    if (ready.size === 0) return 0
    // Load before the rate limiter and the guard, since loading may take long.
    const loaded = await open.load?.([
      ...ready,
      ...all.filter((letter) => order.isWaiting(letter) && !ready.has(letter)),
    ])
    const batch = [...ready].slice(0, Math.min(most, loaded ?? most))
    for (const one of await moveBatch(batch)) {
      order.release(one.letter)
      if (one.result.kind === 'kept') {
        const { code } = one.result.failure
        kept[code] = (kept[code] ?? 0) + 1
        if (!releasesKey.test(code)) order.block(one.letter)
      } else {
        moved.push(one)
        pending.push(one.letter)
      }
    }
    return batch.length
  }
  for (const size of [...pace.stages, letters.length]) {
    let room = size
    while (room > 0 && hasWaiting()) {
      const tried = await moveNext(Math.min(room, chunkSize))
      if (tried === 0) {
        yield
        continue
      }
      room -= tried
      await watch()
      onProgress(report())
      const reason = failed()
      if (reason !== undefined) return report(reason)
      if (Object.keys(kept).some((code) => code.startsWith('SETTLEMENT_'))) {
        return report('dead letters were published but could not be removed: resume this redrive')
      }
      if ('HOLD_LIMIT' in kept)
        return report('dead letters were held as long as the broker allows: resume this redrive')
      if ('LETTER_UNREAD' in kept)
        return report(
          'the broker did not redeliver some dead letters, which may still be there: resume this redrive',
        )
      if (moved.length === 0) return report('no dead letter of the first batch could be moved')
    }
    const deadlineMs = clock.monotonic() + pace.watchMs
    while (pending.length > 0 && failed() === undefined && clock.monotonic() < deadlineMs) {
      parts.signal?.throwIfAborted()
      await sleep(clock, pollMs)
      await watch(clock.monotonic() >= deadlineMs)
    }
    const reason = failed()
    if (reason !== undefined) return report(reason)
    if (!hasWaiting()) break
    if (pending.length > waiting && !open.seesReturns) {
      return report(
        'there are more dead letters than the limit, so messages that fail again cannot be detected: raise the limit to their number or, once the first message was handled, resume with `stages: []`',
      )
    }
    // All dead letters of a group have one target. A `watchMs` of 0 gives no consumer the time to take a message.
    const destination = pending[0] === undefined ? undefined : open.targetOf(pending[0], target)
    if (pace.watchMs > 0 && destination !== undefined && (await open.lacksConsumer?.(destination)) === true)
      return report(`${destination} has no consumer: start its service, or resume with \`stages: []\``)
    if (waiting > 0) {
      return report(
        `${String(waiting)} of ${String(moved.length)} were not handled within ${String(pace.watchMs)} ms: check that their service is running`,
      )
    }
  }
  return report(
    'KEY_BLOCKED' in kept
      ? 'earlier dead letters of the same ordering keys remain: redrive or purge those first'
      : undefined,
  )
}

/** Messages per outcome query. */
const lookAt = 1000
