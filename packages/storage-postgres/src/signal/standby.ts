import type { Clock } from '@litebus/core'
import type { Timer } from '@litebus/core/adapter'

/** How long an announcement holds, which is the longest delay that a dead or frozen process causes. */
const holdMs = 500
const renewMs = 200
/** How long a process that has fallen behind leaves the lead to others. */
const restMs = 1000

/** What a process tells its peers: it leads and is `notified` of work, leads and `polls` for it, or has `left` the lead. */
export type Announcement = 'notified' | 'polls' | 'left'

/** Dependencies of a {@link Standby}. */
export interface StandbyParts {
  /** Tells processes apart. */
  readonly id: string
  readonly clock: Clock
  /** Sends fields to the {@link Standby.hear} of this group in all processes, including this one. */
  readonly broadcast: (fields: readonly string[]) => Promise<unknown>
}

/**
 * Of the processes that lease the same rows, one leads while it keeps up, and the others stand by. All receive
 * announcements in the same order, so the last one decides. A mistake costs polls or latency, never correctness.
 */
export class Standby {
  readonly #parts: StandbyParts
  readonly #onEnd: () => void
  #filter: string | undefined
  #leader: { readonly id: string; readonly expiry: Timer } | undefined
  #announcedAt = -Infinity
  #restsUntil = -Infinity
  #sent: Promise<unknown> = Promise.resolve()

  /** `onEnd` is called when this process has to look for work again. */
  constructor(parts: StandbyParts, onEnd: () => void) {
    this.#parts = parts
    this.#onEnd = onEnd
  }

  /** Whether another process leads. */
  get isActive(): boolean {
    return this.#leader !== undefined
  }

  /** Sets the digest of the rows that this process leases. Without one, it neither leads nor stands by. */
  setFilter(filter: string | undefined): void {
    if (filter === this.#filter) return
    this.#leave()
    this.#end()
    this.#filter = filter
  }

  /** Takes or renews the lead, unless another process has it. */
  keepsUp(how: Exclude<Announcement, 'left'>): void {
    const now = this.#parts.clock.monotonic()
    if (this.isActive || now < Math.max(this.#restsUntil, this.#announcedAt + renewMs)) return
    this.#announcedAt = now
    this.#send(how)
  }

  /** Calls the other processes in, if this one leads. */
  fallsBehind(): void {
    this.#restsUntil = this.#parts.clock.monotonic() + restMs
    this.#leave()
  }

  /** Follows a broadcast. Returns true if it makes this process stand by. */
  hear([announcement, id = '', filter = '']: readonly string[]): boolean {
    if (filter !== this.#filter) return false
    if (announcement === 'left') {
      if (id === this.#leader?.id) this.#end()
      return false
    }
    if (id === this.#parts.id) {
      this.#end()
      return false
    }
    this.#leader?.expiry.cancel()
    const expiry = this.#parts.clock.schedule(holdMs, () => {
      this.#end()
    })
    this.#leader = { id, expiry }
    return true
  }

  /** Gives up the lead. */
  async close(): Promise<void> {
    this.setFilter(undefined)
    await this.#sent
  }

  #leave(): void {
    if (this.#parts.clock.monotonic() < this.#announcedAt + holdMs) this.#send('left')
    this.#announcedAt = -Infinity
  }

  #end(): void {
    if (this.#leader === undefined) return
    this.#leader.expiry.cancel()
    this.#leader = undefined
    this.#onEnd()
  }

  /** Keeps the order of announcements. If one is lost, the last one expires. */
  #send(announcement: Announcement): void {
    if (this.#filter === undefined) return
    const fields = [announcement, this.#parts.id, this.#filter]
    this.#sent = this.#sent.then(() => this.#parts.broadcast(fields)).catch(() => undefined)
  }
}
