import type { LeaseGuard } from '@litebus/core/adapter'

/** What the checker knows of one message. */
export interface Entry {
  readonly id: string
  readonly key: string
  /** Tick before the write began. */
  readonly startedAt: number
  /** Tick after the commit; infinite while it is open. */
  committedAt: number
  state: 'open' | 'committed' | 'rolledBack' | 'done'
  /** Tick at which its latest successful handler run began. */
  effectAt?: number
  /** The message before it in that run. The store chose this order, even if their transactions overlapped. */
  previousId?: string | undefined
}

/** A run of one key in one worker. */
export interface RunRecord {
  readonly worker: string
  readonly key: string
  /** Real time after which others may have the key. */
  readonly expiresAtMs: number
  /** Others may also have the key while this is not valid. */
  readonly guard: LeaseGuard | undefined
}

function isTrusted({ expiresAtMs, guard }: RunRecord, nowMs: number): boolean {
  return nowMs < expiresAtMs && guard?.isValid() !== false
}

/** Observes every event and collects invariant violations. */
export class Ledger {
  readonly faults: string[] = []
  readonly entries: Map<string, Entry> = new Map<string, Entry>()
  /** Ids of the messages that were handled, but whose success the store has not accepted yet. */
  readonly unsettled: Set<string> = new Set<string>()
  /** Handler runs. */
  handled = 0
  /** Handler runs of messages that had been handled before. */
  duplicates = 0
  readonly #byKey = new Map<string, Set<Entry>>()
  readonly #runs = new Map<string, Set<RunRecord>>()
  readonly #lastRuns = new Map<string, RunRecord>()
  #tick = 0

  /** A producer begins to write a message. */
  started(id: string, key: string): Entry {
    const entry: Entry = { id, key, startedAt: ++this.#tick, committedAt: Infinity, state: 'open' }
    this.entries.set(id, entry)
    const entries = this.#byKey.get(key)
    if (entries === undefined) this.#byKey.set(key, new Set([entry]))
    else entries.add(entry)
    return entry
  }

  /** Its transaction has ended. */
  ended(entries: readonly Entry[], committed: boolean): void {
    const tick = ++this.#tick
    for (const entry of entries) {
      if (committed) entry.committedAt = tick
      // A message can be handled before its producer sees the commit complete.
      if (entry.state === 'open') entry.state = committed ? 'committed' : 'rolledBack'
      if (!committed) this.#byKey.get(entry.key)?.delete(entry)
    }
  }

  /** A worker begins a run. */
  runStarted(run: RunRecord, nowMs: number): void {
    // The response arrived after the lease expired: the run is not handled, and another worker may have the key.
    if (!isTrusted(run, nowMs)) return
    const runs = this.#runs.get(run.key) ?? new Set<RunRecord>()
    this.#runs.set(run.key, runs)
    for (const other of runs) {
      if (!isTrusted(other, nowMs)) runs.delete(other)
      else {
        const left = [run, other].map(({ expiresAtMs }) => `${(expiresAtMs - nowMs).toFixed(0)} ms`)
        this.#fault(
          `key ${run.key}: ${run.worker} and ${other.worker} hold it at the same time, with ${left.join(' and ')} left on their leases`,
        )
      }
    }
    runs.add(run)
  }

  /** A worker ends a run: nothing of it is in flight. */
  runEnded(run: RunRecord): void {
    this.#runs.get(run.key)?.delete(run)
  }

  /** A worker handles a message; it may come again once its lease has expired. */
  handling(id: string, run: RunRecord, nowMs: number): void {
    this.handled += 1
    const lastRun = this.#lastRuns.get(id)
    this.#lastRuns.set(id, run)
    const entry = this.entries.get(id)
    if (entry === undefined) {
      this.#fault(`message ${id} was never written`)
      return
    }
    if (entry.state === 'rolledBack') this.#fault(`message ${id} was rolled back but was still leased`)
    if (entry.state === 'done') {
      this.duplicates += 1
      if (lastRun !== undefined && isTrusted(lastRun, nowMs))
        this.#fault(`message ${id} was leased again before its lease expired`)
      return
    }
    for (const earlier of this.#byKey.get(entry.key) ?? []) {
      if (earlier !== entry && earlier.committedAt < entry.startedAt) {
        this.#fault(
          `key ${entry.key}: ${id} was handled before ${earlier.id}, which was committed before the write of ${id} began`,
        )
        return
      }
    }
  }

  /** The handler that starts now will succeed. */
  takingEffect(id: string, previousId: string | undefined): void {
    const entry = this.entries.get(id)
    if (entry === undefined) return
    entry.effectAt = ++this.#tick
    entry.previousId = previousId
    this.unsettled.add(id)
  }

  /** Whether a message was handled in another run after this one. */
  isTakenOver(id: string, run: RunRecord): boolean {
    return this.#lastRuns.get(id) !== run
  }

  /** Checks that the last effects of each key are in order: a repeated message is followed by the later ones. */
  checkLastEffects(): void {
    const handled = [...this.entries.values()].filter(({ effectAt }) => effectAt !== undefined)
    const newest = new Map<string, Entry>()
    for (const entry of handled.sort((a, b) => (a.effectAt ?? 0) - (b.effectAt ?? 0))) {
      const previous = this.entries.get(entry.previousId ?? '')
      if (previous !== undefined && (previous.effectAt ?? 0) > (entry.effectAt ?? 0))
        this.#outOfOrder(previous, entry)
      const before = newest.get(entry.key)
      if (before === undefined || before.startedAt < entry.startedAt) newest.set(entry.key, entry)
      else if (entry.committedAt < before.startedAt) this.#outOfOrder(entry, before)
    }
  }

  #outOfOrder(earlier: Entry, later: Entry): void {
    this.#fault(`key ${earlier.key}: the last effect of ${earlier.id} follows that of the later ${later.id}`)
  }

  /** It has been handled. */
  done(id: string): void {
    const entry = this.entries.get(id)
    if (entry === undefined) return
    entry.state = 'done'
    this.#byKey.get(entry.key)?.delete(entry)
  }

  /** A worker gave it back for another attempt: it may come at once, also where it had been handled before. */
  retried(id: string): void {
    this.#lastRuns.delete(id)
  }

  /** Messages that have yet to be handled. */
  get outstanding(): number {
    let count = 0
    for (const entry of this.entries.values()) if (entry.state === 'committed') count += 1
    return count
  }

  #fault(text: string): void {
    if (this.faults.length < 10) this.faults.push(text)
  }
}
