import type { Axis, Lease, SuspectGate } from '../src/adapter.ts'

/** Builds a lease to report to a gate. */
export const lease = (sequence: number, generation = 1): Lease => ({
  id: `id-${String(sequence)}`,
  sequence: String(sequence),
  owner: 'w',
  generation: String(generation),
})

/** Describes one lease call and its result. */
export interface Call {
  readonly claimant: string
  readonly axis?: Axis
  readonly leases?: readonly Lease[]
  readonly suspects?: boolean
  readonly untilMs?: number
}

/** Simulates a lease call that follows the gate's decision. */
export function call(gate: SuspectGate, given: Call, nowMs: number): string {
  const decision = gate.ask(given.claimant, nowMs)
  if (decision === 'closed') return decision
  gate.granted(
    {
      decision,
      claimant: given.claimant,
      axis: given.axis ?? 'inbox',
      leases: given.leases ?? [],
      untilMs: given.untilMs ?? nowMs + 1000,
      suspectsWaiting: given.suspects ?? false,
    },
    nowMs,
  )
  return decision
}

/** A time in milliseconds that is later than anything else in these tests. */
export const hours = 10_000_000
