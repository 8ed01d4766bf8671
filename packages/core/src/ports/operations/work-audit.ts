import type { Axis } from '../../api/messages/message-state.ts'
import type { Listed, ListRange } from './list-range.ts'
import type { ActionNote, MessageChange, ServiceChange } from './work-changes.ts'

/** What an action does to a message, timer, saga instance, schedule or group. `cleaningUp`: a workflow is cancelled, and runs again to clean up. `limited`: a group gets other limits. */
export type Effect =
  | 'madeDue'
  | 'cancelled'
  | 'cleaningUp'
  | 'skipped'
  | 'deleted'
  | 'corrected'
  | 'redriven'
  | 'rerun'
  | 'signalled'
  | 'sent'
  | 'moved'
  | 'ended'
  | 'requested'
  | 'replayed'
  | 'limited'

/** How many of the selected messages an action gives each effect, and how many of their parents and child jobs. */
export type Effects = {
  readonly [Name in Effect]?: { readonly selected: number; readonly relatives: number }
}

/** An audited change. */
export interface ActionRecord extends ActionNote {
  /** What was done. */
  readonly action: Exclude<(MessageChange | ServiceChange)['action'], 'retry'> | 'erase'
  /** Present for a rerun, whose `action` is `runNow`. */
  readonly rerunId?: string
  /** The contract of a signal that an operator has sent. Its `action` is `runNow`. */
  readonly signal?: string
  /** When it was done. */
  readonly at: Date
  /** The store of the messages. */
  readonly axis: Axis
  /** In a view of several partitions, the one that has it. */
  readonly partition?: string
  /** The messages that it changed. */
  readonly messageIds: readonly string[]
  /** What it has done to those messages. If it is absent, `action` has had its usual effect on all of them. */
  readonly effects?: Effects
  /** For a whole action, the number of its messages, of which `messageIds` has at most 1000. */
  readonly count?: number
}

/** Reads the audit of the changes and erasures. */
export interface WorkAudit {
  /** The audited changes, newest first; with an id, those of that message. */
  actions(messageId: string | undefined, range: ListRange): Promise<readonly Listed<ActionRecord>[]>
  /** Like `actions`, with one record for all batches of an `actionId`. */
  wholeActions(range: ListRange): Promise<readonly Listed<ActionRecord>[]>
  /** What the audited batches of an action have done together; undefined if it has none. */
  effectsOf(actionId: string): Promise<Effects | undefined>
  /** The messages that the audited batches of an action have changed. */
  changedBy(actionId: string): Promise<readonly string[]>
}
