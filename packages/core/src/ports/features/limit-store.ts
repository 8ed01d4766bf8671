import type { Priority } from '../../api/messages/priority.ts'
import type { Lease, TenantLimit } from '../queue/lease.ts'

/** What a group, or one key in it, has used of its limits. Lease calls and steps share these counters. */
export interface LimitCounter {
  /** The leased messages that were counted under a limit on concurrency, and the running steps that have a slot. */
  readonly usedSlots: number
  /** The tokens that the last charge has left, or `Infinity` if the bucket is unused. A negative number is a debt. */
  readonly tokens: number
  /** The time since that charge. */
  readonly chargedAgoMs: number
  /**
   * Present if provisional charges have followed. They have lowered `tokens`, but have neither refilled nor capped the bucket.
   * The last came `afterMs` later, and would have left a full bucket short of `spent` tokens.
   */
  readonly provisional?: { readonly afterMs: number; readonly spent: number } | undefined
  /** The rest of its hold, or 0. */
  readonly heldForMs: number
}

/** Names a ticket: the place of a step that waits for the limits of a group. */
export interface TicketId {
  /** The `sequence` in the leases of its job. */
  readonly sequence: string
  /** The name of the step. */
  readonly step: string
}

/** What a step asks of a group. */
export interface TicketTerms extends Pick<TicketId, 'step'> {
  /** What `tenantLimits` and turns count it under. The empty key has no limits of its own. */
  readonly key: string
  /** Its tokens. */
  readonly cost: number
  /** Orders the tickets of one job. */
  readonly position: number
}

/** A stored ticket whose step is not running. */
export interface Ticket extends TicketId, TicketTerms {
  /** That of its job. */
  readonly priority: Priority
  /** The group of its job. */
  readonly jobGroup: string
  /** Present once it has been woken: the rest of its reservation, which is negative after that has ended. */
  readonly reservedForMs?: number | undefined
}

/** Selects a bounded part of the tickets of a group. */
export interface TicketQuery {
  /** The limiting group. */
  readonly group: string
  /** For each priority, the keys that have unwoken tickets are read from after this one, in byte order, wrapping around. */
  readonly after: Readonly<Record<Priority, string>>
  /** How many of those keys are read at most. */
  readonly maxKeys: number
  /** How many unwoken tickets of a key and priority are read, in the order of `sequence` and `position`. */
  readonly maxPerKey: number
  /** These keys are read too. */
  readonly keys: readonly string[]
  /** All tickets of the jobs with these sequences are read too. */
  readonly sequences: readonly string[]
  /** So are the 1000 last woken tickets, unless their reservation has been over for this long. */
  readonly lapsedMs: number
}

/** The answer to a {@link TicketQuery}. */
export interface TicketLine {
  /** The selected tickets, each once, in any order. */
  readonly tickets: readonly Ticket[]
  /** For each priority that may have further keys, the last key that was read. */
  readonly cutAt: Readonly<Partial<Record<Priority, string>>>
  /** The counter of the group. */
  readonly counter: LimitCounter
  /** The counters of the keys of the query and of `tickets`. */
  readonly counters: ReadonlyMap<string, LimitCounter>
  /** Changes with each `wake` that applies. */
  readonly version: number
}

/** The limits that one counter imposes on the start of a step. With `concurrency`, the step takes one of its slots. */
export interface Charge extends TenantLimit {
  /** How many of the step's tokens the lease of its job has already taken from this counter. */
  readonly paidTokens: number
  /** Whether these limits only stand in for a plan that is unknown; see {@link LimitCounter.provisional}. */
  readonly isProvisional?: boolean
}

/** A step that is to start or to wait. */
export interface TicketRequest extends TicketTerms {
  /** Present if the step is to start now. */
  readonly start?: { readonly group: Charge; readonly key: Charge } | undefined
  /** Only with `start`: a step of the group that has ended. Its ticket is deleted first, so that this step can take its slots. */
  readonly follows?: { readonly lease: Lease; readonly step: string } | undefined
}

/** Until when nothing starts in a group, or for one key in it. */
export interface LimitHold {
  /** By the clock of the store. */
  readonly until: Date
  /** Absent if the whole group is held. */
  readonly key?: string
}

/** What operators see of holds and tickets. */
export interface LimitReader {
  /** The hold that keeps a key of a group waiting longest, or without a key, the hold of the group. */
  holdOf(group: string, key?: string): Promise<LimitHold | undefined>
  /** Ends the hold of a group and those of its keys. */
  endHolds(group: string): Promise<void>
  /** Where a step of a job waits. */
  ticketOf(id: string, step: string): Promise<{ readonly group: string; readonly key: string } | undefined>
  /** The number of steps that wait for a group, up to `limit`. */
  countTickets(group: string, limit: number): Promise<number>
}

/**
 * The holds of groups and keys, and the tickets of steps. None of its methods uses a transaction of the application. The tickets
 * of a job are deleted when it leaves the queue.
 *
 * `MessageStore.lease` respects all of this if its request has a limit. It takes nothing during a hold, counts the slots of
 * running steps, and leaves a slot and `cost` tokens to each ticket that has a reservation and a job in another group.
 *
 * The exception is a circle of reservations, in which no job could be leased. Group A waits for group B if a job of B has a
 * reservation in A. Lease calls of A ignore the reservations of B's jobs if a job of A is older than all of them, by `sequence`,
 * and has a reservation in B, or in a group for which B waits directly or through others. So the oldest job of a circle can be
 * leased, and keeps its own reservation.
 */
export interface LimitStore extends LimitReader {
  /** Holds a group, or one key in it. A hold that ends later stays. */
  hold(group: string, key: string | undefined, forMs: number): Promise<void>
  /** Selects the groups in which steps wait, with one statement. */
  findWaiting(groups: readonly string[]): Promise<readonly string[]>
  /** Reads tickets and counters. It takes no lock, so they may have changed before the next call. */
  read(query: TicketQuery): Promise<TicketLine>
  /**
   * Starts steps of a leased job, one after another, and stores an unwoken ticket for each request that does not start.
   * Returns whether each has started, or undefined if the lease is lost.
   *
   * A request with `start` starts if neither counter is held, each `concurrency` has a free slot, and each bucket has half a
   * token, counting `paidTokens`. Reservations are ignored. The rest of its cost is then taken from the buckets. It has its slots
   * until `drop`, but only while this lease is held.
   */
  take(
    lease: Lease,
    group: string,
    requests: readonly TicketRequest[],
  ): Promise<readonly boolean[] | undefined>
  /**
   * Gives unwoken tickets a reservation, and makes their jobs due. Returns false and does nothing if the version of the line
   * has changed, since another process has then woken tickets for the same slots and tokens.
   */
  wake(
    group: string,
    tickets: readonly TicketId[],
    terms: { readonly version: number; readonly reserveMs: number },
  ): Promise<boolean>
  /** Deletes the ticket of a step, and frees its slots. Does nothing if the lease is lost. */
  drop(lease: Lease, step: string): Promise<void>
}
