/* The filter of a replay as JSON. Release 3.0 lists each member other than `from` and `before` as an array, so `plan` is stored as one. */
import type { ReplayFilter } from '../../ports/operations/replay-store.ts'

type Stored = Omit<ReplayFilter, 'from' | 'before' | 'plan'> & {
  readonly from?: string
  readonly before?: string
  readonly plan?: readonly [at: string, count: number]
}

/** What a store writes as JSON. */
export function storedFilterOf({ plan, ...filter }: ReplayFilter): object {
  return { ...filter, ...(plan && { plan: [plan.at, plan.count] }) }
}

/** The filter in the JSON that a store has parsed. */
export function filterOfStored(stored: unknown): ReplayFilter {
  const { from, before, plan, ...filter } = stored as Stored
  return {
    ...filter,
    ...(from !== undefined && { from: new Date(from) }),
    ...(before !== undefined && { before: new Date(before) }),
    ...(plan && { plan: { at: new Date(plan[0]), count: plan[1] } }),
  }
}
