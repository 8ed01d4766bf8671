import type { Span } from '../observations.ts'

/** One run of a handler. It has taken effect if the application row `step` exists. */
export interface VisitRun {
  readonly step: number
  /** Such as `a/visited`. */
  readonly handler: string
  /** It starts with that of its visit. */
  readonly label: string
  readonly customer: string
  readonly messageId: string
  readonly isReplayed: boolean
  readonly isRerun: boolean
}

/** What the application and its operator saw during incidents. All lists of texts are labels, unless they are findings. */
export class IncidentJournal {
  readonly runs: VisitRun[] = []
  /** Those of the timers that handlers have set. */
  readonly receipts: { step: number; label: string; id: string }[] = []
  /** From `a` to `b`. `newest` has the last visit of each customer. */
  readonly replays: (Span & { past: string[]; newest: Map<string, string>; lostCommands: string[] })[] = []
  /** The stored content of both services. That of the erased customer starts with `label`. */
  readonly erasures: {
    label: string
    followUps: boolean
    isComplete: boolean
    before: string[]
    after: string[]
  }[] = []
  /** It ends before the operator gives up the key. */
  readonly lostKeys: (Span & {
    keyId: string
    lost: string[]
    bystanders: string[]
    findings: string[]
    successor: string
    timersLeft: number
  })[] = []
  /** `followUps` are those that have to take effect again. */
  readonly reruns: (Span & { handler: string; asNew: boolean; selected: string[]; followUps: string[] })[] =
    []
  /** Each entry is a handler and a label. Those in `held` have one ordering key per service, and are oldest first. */
  readonly contractPauses: (Span & { held: string[]; free: string[] })[] = []
  /** From the restore until all work has finished. `forgotten` are the visits after the backup. */
  readonly restores: (Span & { forgotten: string[] })[] = []
}
