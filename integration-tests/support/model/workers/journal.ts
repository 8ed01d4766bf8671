import type { Errand } from '../history.ts'
import type { Span } from '../observations.ts'

/** The options of the errands. */
export const errandLimits = {
  patientDelayMs: 400_000,
  lenientAttempts: 3,
  lenientDelayMs: 2000,
  retentionMs: 60_000,
}

export interface ErrandRun {
  readonly kind: Errand
  readonly messageId: string
  readonly attempt: number
  readonly step: number
  readonly timeMs: number
  isAborted?: true
  /** An operator has since made all messages due. */
  isHurried?: true
}

/** A call of `drain` or `runOnce`, and the state of its service afterwards. Times are since the epoch. */
export interface Invocation extends Span {
  readonly label: string
  readonly method: 'drain' | 'runOnce'
  readonly timeoutMs: number
  readonly startMs: number
  readonly endMs: number
  /** The end of its last handler, or its start. Work that became due later may stay. */
  readonly busyUntilMs: number
  readonly report: {
    readonly unhandled: number
    readonly unpublished: number
    readonly unfinished?: readonly { readonly messageId: string }[]
  }
  /** The rows of the inbox that have not ended. `isFree`: no key, pause, limit or missing handler holds it back. */
  readonly rows: readonly { name: string; isLeased: boolean; isFree: boolean; dueMs: number }[]
  readonly timers: readonly { name: string; dueMs: number }[]
  readonly outboxRows: number
  /** The succeeded errands that had outlived their retention at its start. */
  readonly expired: readonly { hasPayload: boolean }[]
}

/** What the application saw of retry options and short-lived workers. */
export class WorkerJournal {
  readonly errands: ErrandRun[] = []
  readonly invocations: Invocation[] = []
  /** The published messages after a script has drained. */
  readonly published: { hasPayload: boolean }[] = []
  /** The runs that met a message without a handler, and its state afterwards. */
  readonly orphans: (Span & { isDead: boolean })[] = []
  /** When no instance was running, except for invocations. */
  readonly phases: Span[] = []

  get isShortLived(): boolean {
    return this.phases.at(-1)?.end === Infinity
  }
}
