import type { Lease, LeaseRequest } from '@litebus/core/adapter'
import { defaultGroup, PriorityTurns } from '@litebus/core/internal'
import type { LeaseContext } from './lease-context.ts'
import { ScanStates, type Leasing } from './scan-state.ts'

/** Limit on tracked owners, since stopped ones are not removed. Live ones register again with their next lease. */
const maxOwners = 1000

/** The leasing state of each group, and the group that each owner leases from. */
export class GroupLeasings {
  readonly #context: LeaseContext
  readonly #leasings = new Map<string, Leasing>()
  readonly #groups = new Map<string, string>()

  /** Starts without any group. */
  constructor(context: LeaseContext) {
    this.#context = context
  }

  /** The state of a group. */
  of(group: string = defaultGroup): Leasing {
    const leasing = this.#leasings.get(group) ?? {
      context: this.#context,
      states: new ScanStates(),
      usesKeys: false,
      hasWaitingUntilMs: -Infinity,
      priorities: new PriorityTurns(),
      usesPrioritiesUntilMs: -Infinity,
    }
    this.#leasings.set(group, leasing)
    return leasing
  }

  /** Records and returns the group of a request's owner. */
  register({ owner, group = defaultGroup }: LeaseRequest): string {
    if (this.#groups.size >= maxOwners) this.#groups.clear()
    this.#groups.set(owner, group)
    return group
  }

  /** The group of a lease. Only wake-ups and the sharing of connections depend on it. */
  groupOf(lease: Lease | undefined): string {
    return this.#groups.get(lease?.owner ?? '') ?? defaultGroup
  }
}

/** Whether a recent lease of the group has met a row that waits for its ordering key. */
export function hasWaitingRows({ usesKeys, hasWaitingUntilMs, context }: Leasing): boolean {
  return usesKeys && context.monotonic() < hasWaitingUntilMs
}
