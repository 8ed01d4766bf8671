/* What each kind of action provides. `actions.ts` makes plans and results of it. */
import type { ActionNote, Effects, MessageState } from '@litebus/core/adapter'
import type { Note } from '../notes/note.ts'
import type { ActionPlan, ActionProgress, ActionResult } from './plan-types.ts'

/** The bounds within which an action is drafted: those of a confirmed plan, or new ones. */
export interface Terms {
  readonly actionId: string
  readonly storedBy: Date
  readonly states: readonly MessageState[] | undefined
  /** The most selected messages that are still to be changed. */
  readonly left: number
  readonly isPreview: boolean
  /** False if the action has no bounds, and so plans for itself. */
  readonly isPlanned: boolean
}

/** One call that performs an action. */
interface Run {
  readonly approval: Pick<ActionNote, 'actor' | 'reason'> & { readonly actionId: string }
  /** The most selected messages that all calls with its id change together. */
  readonly limit: number
  readonly signal: AbortSignal | undefined
  /** Reads the ids of the messages that earlier calls with its id have changed. */
  readonly readDone: () => Promise<ReadonlySet<string>>
  /** To be called after each batch. */
  readonly report: (progress: ActionProgress) => void
}

/** An action that is ready to be performed. */
export interface Draft<TPlan = ActionPlan, TResult = ActionResult> {
  readonly effects: Effects
  readonly omitted: readonly Note[]
  readonly notes: readonly Note[]
  readonly refusal?: Note | undefined
  readonly states?: readonly MessageState[] | undefined
  /** What only the plans of this kind have. */
  readonly details?: Partial<TPlan>
  /** Resolves with what the audit does not tell. */
  readonly perform: (run: Run) => Promise<Partial<TResult>>
}

/** The effect of an action that changes no relatives. */
export function onSelected(effect: keyof Effects, selected: number): Effects {
  return selected > 0 ? { [effect]: { selected, relatives: 0 } } : {}
}
