/* A waiter is a step that wants to start. It has a stored ticket, a run in this process, or both. */
import type { Ticket, TicketId, TicketLine } from '@litebus/core/adapter'
import type { Ask, StepLimiter } from '../step-limiter.ts'

export type Answer = Awaited<ReturnType<StepLimiter['ask']>>

/** A step whose run is alive in this process. It either awaits an answer, or has been refused and can be resumed. */
export interface LocalStep {
  readonly ask: Ask
  readonly answer?: PromiseWithResolvers<Answer>
  readonly resume?: () => boolean
  /** Whether the limiter has resumed it because its turn has come. */
  readonly wasResumed?: boolean
  /** Set once it waits in its run. */
  staysSince?: number
  /** Set while it waits there for nothing but a slot: one of its key, or only one of the group. */
  lacksSlotOf?: 'key' | 'group' | undefined
}

export interface Waiter extends Omit<Ticket, 'jobGroup'> {
  readonly jobGroup?: string
  readonly local?: LocalStep
}

/** A woken job is late if its reservation has been over for `lateMs`. After `forgottenMs`, it no longer matters. */
export const lateness: { readonly lateMs: number; readonly forgottenMs: number } = {
  lateMs: 1000,
  forgottenMs: 5000,
}

export function idOf({ sequence, step }: TicketId): string {
  return `${sequence} ${step}`
}

export function idOfAsk({ lease, step }: Ask): string {
  return idOf({ sequence: lease.sequence, step })
}

/** Joins the local steps to their tickets, and sorts all by age. */
export function waitersOf({ tickets }: TicketLine, locals: readonly LocalStep[]): Waiter[] {
  const all = new Map<string, Waiter>(tickets.map((ticket) => [idOf(ticket), ticket]))
  for (const local of locals) {
    const { lease, step, key, cost, position, priority } = local.ask
    const id = idOfAsk(local.ask)
    all.set(id, { position, ...all.get(id), sequence: lease.sequence, step, key, cost, priority, local })
  }
  return [...all.values()].sort((a, b) => Number(a.sequence) - Number(b.sequence) || a.position - b.position)
}

/** Whether an earlier pass has given it its turn. */
export function isWoken({ reservedForMs, local }: Waiter): boolean {
  return reservedForMs !== undefined || local?.wasResumed === true || local?.staysSince !== undefined
}

/** Whether its job has come so long after it was woken that others have been woken in its place. */
export function isLate({ reservedForMs = 0 }: Waiter): boolean {
  return reservedForMs < -lateness.lateMs
}
