import type { Priority } from '@litebus/core'
import type { TicketTerms } from '@litebus/core/adapter'
import type { StepShare } from './group-limits.ts'
import { isHeld, priorityOf, type Row } from './row.ts'

/** A step that waits for the limits of a group, or uses its slots. */
export interface StoredTicket extends TicketTerms {
  readonly job: Row
  /** The tickets of the group of its job. */
  readonly home: Tickets
  /** Set once it has been woken. */
  reservedUntil?: number
  /** Set if its step has started, under the lease with this generation. */
  readonly run?: { readonly generation: string; readonly hasGroupSlot: boolean; readonly hasKeySlot: boolean }
}

/** The tickets of one group. */
export class Tickets {
  /** The unwoken tickets of each key, in their order. */
  readonly lines: Readonly<Record<Priority, Map<string, StoredTicket[]>>> = {
    high: new Map(),
    normal: new Map(),
    low: new Map(),
  }
  /** In the order in which they were woken. */
  readonly woken: Set<StoredTicket> = new Set()
  readonly #running = new Set<StoredTicket>()
  readonly #bySequence = new Map<number, Map<string, StoredTicket>>()

  get hasWaiting(): boolean {
    return this.woken.size > 0 || Object.values(this.lines).some(({ size }) => size > 0)
  }

  /** The tickets of a job, by their steps. */
  of(sequence: number): ReadonlyMap<string, StoredTicket> {
    return this.#bySequence.get(sequence) ?? new Map()
  }

  add(ticket: StoredTicket): void {
    const { job, step, key, position } = ticket
    const own = this.#bySequence.get(job.sequence) ?? new Map<string, StoredTicket>()
    this.#bySequence.set(job.sequence, own.set(step, ticket))
    if (ticket.run !== undefined) {
      this.#running.add(ticket)
      return
    }
    const line = this.lines[priorityOf(job)].get(key) ?? []
    const before = line.findLastIndex(
      (one) => (one.job.sequence - job.sequence || one.position - position) <= 0,
    )
    line.splice(before + 1, 0, ticket)
    this.lines[priorityOf(job)].set(key, line)
  }

  wake(ticket: StoredTicket, reservedUntil: number): void {
    this.#leaveLine(ticket)
    ticket.reservedUntil = reservedUntil
    this.woken.add(ticket)
  }

  /** Deletes the ticket of one step of a job, or all its tickets. */
  drop({ sequence }: Row, step?: string): void {
    const own = this.#bySequence.get(sequence)
    if (own === undefined) return
    for (const name of step === undefined ? own.keys() : [step]) {
      const ticket = own.get(name)
      if (ticket === undefined) continue
      own.delete(name)
      if (!this.#running.delete(ticket) && !this.woken.delete(ticket)) this.#leaveLine(ticket)
    }
    if (own.size === 0) this.#bySequence.delete(sequence)
  }

  /** The number of running steps that have a slot of the group, or of a key. */
  usedSlots(now: number, ofKey?: string): number {
    return [...this.#running].filter(
      ({ job, key, run }) =>
        isHeld(job, now) &&
        job.lease?.generation === run?.generation &&
        (ofKey === undefined ? run?.hasGroupSlot : key === ofKey && run?.hasKeySlot) === true,
    ).length
  }

  /** What lease calls leave to the running and the woken steps of the group, or of a key. */
  share(now: number, ofKey?: string): StepShare {
    const reserved = [...Map.groupBy(this.#reserved(now), ({ home }) => home)]
      .filter(([home, tickets]) => home !== this && !this.#goesBefore(home, tickets, now))
      .flatMap(([, tickets]) => tickets.filter(({ key }) => key === (ofKey ?? key)))
    return {
      slots: this.usedSlots(now, ofKey) + reserved.length,
      tokens: reserved.reduce((sum, { cost }) => sum + cost, 0),
    }
  }

  #reserved(now: number): StoredTicket[] {
    return [...this.woken].filter(({ reservedUntil = 0 }) => reservedUntil > now)
  }

  /** Whether lease calls ignore the reservations that the jobs of another group have here, by the rule in `LimitStore`. */
  #goesBefore(origin: Tickets, theirs: readonly StoredTicket[], now: number): boolean {
    // The loop also reaches the groups that it adds.
    const reached = new Set([origin])
    for (const group of reached)
      for (const { home, job } of group.#reserved(now))
        if (home !== this) reached.add(home)
        else if (theirs.every((one) => job.sequence < one.job.sequence)) return true
    return false
  }

  #leaveLine(ticket: StoredTicket): void {
    const lines = this.lines[priorityOf(ticket.job)]
    const line = lines.get(ticket.key) ?? []
    line.splice(line.indexOf(ticket), 1)
    if (line.length === 0) lines.delete(ticket.key)
  }
}
