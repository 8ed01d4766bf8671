import type { Effects, MessageState, Replay, WorkCount } from '@litebus/core/adapter'
import type { GroupReport, PlannedGroup } from '@litebus/redrive'
import type { PlannedLimits } from '../limits.ts'
import type { Note } from '../notes/note.ts'
import type { Choice } from '../notes/words.ts'
import type { ReplayPlan } from '../replay/types.ts'
import type { Loose } from '../selection/criteria.ts'
import type { PlannedStep } from '../step-reruns/types.ts'

/** Confines an action to what its plan has counted. It is plain JSON, so it can pass through a form. */
export interface Bounds {
  /** A UUID. Calls with the same id take turns at one action, so a repeated call only finishes it. One with other fields is refused. */
  readonly actionId: string
  /** The most selected messages that all those calls change together. */
  readonly limit: number
  /** The parents and child jobs of the plan, with which the result is compared. Absent if there are none. */
  readonly relatives?: number | undefined
  /** Leaves out the messages that were stored, or have ended, after this time. In ISO 8601. */
  readonly storedBy: string
  /** Leaves out the messages that are in another state by then. Absent for an action that checks its messages in another way. */
  readonly states?: readonly MessageState[] | undefined
}

/** Who acts, and how far. Pass the `bounds` of the confirmed plan: without them, the action plans for itself. */
export interface ActionApproval extends Loose<Partial<Omit<Bounds, 'storedBy'>>> {
  /** Who acts, for the audit. */
  readonly actor: string
  /** Why, for the audit. */
  readonly reason: string
  /** As in `Bounds`, or the `countedAt` of a plan. @defaultValue the start */
  readonly storedBy?: Date | string | undefined
  /** Ends the action after its current batch. `act` then rejects with the signal's reason. @defaultValue none */
  readonly signal?: AbortSignal | undefined
  /** Called after each batch. @defaultValue none */
  readonly onProgress?: ((progress: ActionProgress) => void) | undefined
}

/** How far one call of `act` has come. */
export interface ActionProgress {
  /** The selected messages that it has changed. */
  readonly count: number
  /** For a redrive: the report of each cause that has begun. */
  readonly causes?: readonly GroupReport[]
  /** For a replay: its progress in all calls. */
  readonly replay?: Replay
}

/** What an action would do, or has done. */
export interface ActionSummary {
  /** The number of selected messages that change. A timer, a saga instance, a run of a schedule or the limits of a group count as one. */
  readonly count: number
  /** What happens to those, and to their parents and child jobs. */
  readonly effects: Effects
  /** The selected messages that stay as they are, by reason. */
  readonly omitted: readonly Note[]
  /** Consequences that the operator should know. */
  readonly notes: readonly Note[]
}

/** What an action would do. */
export interface ActionPlan extends ActionSummary {
  /** When it was made. */
  readonly countedAt: Date
  /** To be passed to `act`. */
  readonly bounds: Bounds
  /** The alternatives that its notes and its refusal name. To make one, preview the action again with its `fields`. */
  readonly choices: readonly Choice[]
  /** Why `act` would refuse it. */
  readonly refusal?: Note
  /** Those of the given `ids` that it would leave unchanged; absent if there are none. */
  readonly unmatchedIds?: readonly string[]
  /** For a redrive: its dead letters by cause. */
  readonly causes?: readonly PlannedGroup[]
  /** For a rerun: what its messages have sent before, by contract, as far as it is retained. */
  readonly sent?: readonly WorkCount[]
  /** For a rerun from a step: that step and the later ones. */
  readonly steps?: readonly PlannedStep[]
  /** For a signal: the step that would receive it. Empty if the workflows wait in different steps, or keep it for a later one. */
  readonly step?: string
  /** For a replay: what it sends and omits, and its warnings. */
  readonly replay?: ReplayPlan
  /** For a change of limits: those before and after it. */
  readonly limits?: PlannedLimits
}

/** What an action has done in all calls with its id, as its audit records it. */
export interface ActionResult extends ActionSummary {
  /** Its id. */
  readonly actionId: string
  /** How far `count` falls short of the limit, as when messages have moved on since the plan. */
  readonly missed: number
  /** What the plan had but has not happened, by reason, including relatives. Absent exactly if all of it has happened. */
  readonly unfinished?: readonly Note[]
  /** For a replay: its progress. */
  readonly replay?: Replay
  /** For a redrive: what this call has seen of each cause, and why it has stopped early. */
  readonly causes?: readonly GroupReport[]
}
