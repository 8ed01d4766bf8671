/** What the handlers of trips saw. A `name` is that of a step, or of a message that one has sent. */
export class TripJournal {
  readonly sent: { id: string; label: string; service: string; cancelledAt?: number }[] = []
  /** One has taken effect if the application row `step` exists. */
  readonly writes: { step: number; label: string; name: string }[] = []
  /** What steps have returned to the handler. */
  readonly values: { label: string; name: string; value: unknown }[] = []
  /** From the first call of a sleep until it returned. */
  readonly naps = new Map<string, { fromMs: number; untilMs?: number }>()
  /** How each call of the slow step has ended, and each `catch` of it. */
  readonly visas: { label: string; attempt: number; end: 'lost' | 'stopped' | 'granted' | 'caught' }[] = []
  /** When each attempt of the step with a rate limit began. */
  readonly quotes: { service: string; atMs: number }[] = []
  /** What live and late readers have assembled for each step of a trip that has succeeded. */
  readonly outputs: { label: string; steps: ReadonlyMap<string, readonly unknown[]> }[] = []
  /** The labels of the surveys that were sent. */
  readonly surveys: string[] = []
  /** The attempts of their steps. */
  readonly calls: { service: string; key: string; fromMs: number; untilMs?: number }[] = []
  /** When a step has asked for the hold of a key, or of its whole group. */
  readonly holds: { service: string; label: string; key?: string; fromMs: number }[] = []
  /** From the start to the end of each change of an operator. Lowered limits allow one call at a time. */
  readonly limitChanges: { service: string; isLowered: boolean; fromMs: number; untilMs: number }[] = []
  /** When a run has got the results of children that it had sent itself, and so has waited in its slot. */
  readonly stays: { label: string; step: number }[] = []
  readonly ticketsLeft: number[] = []
  readonly finished = new Set<string>()
  /** Whether a deployment has changed the steps. */
  hasChanged = false
}

export const fareLimit = { max: 1, perMs: 300, burst: 1 }
export const hotelConcurrency = 2
export const callMs = 700
export const holdMs = 8000
export const napMs = 20_000
/** The steps that write a row, and send an equal receipt. */
export const bookings = ['book', 'insure', 'pay']
export const legs = ['out', 'on', 'back']
