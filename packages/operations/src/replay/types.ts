import type { Replay, ReplayFilter, ReplaySurvey } from '@litebus/core/adapter'
import type { AuditEntry, Page, PageRequest } from '../types.ts'
import { type Note } from '../notes/note.ts'
import { type Choice } from '../notes/words.ts'

/** The result of a dry run. */
export interface ReplayPlan extends ReplaySurvey {
  /** Who may get duplicates, and what cannot be replayed. */
  readonly warnings: readonly string[]
  /** Why `replay` would refuse it. */
  readonly refusal?: Note
  /** The alternatives that the refusal names. */
  readonly choices: readonly Choice[]
}

/** Confirms who gets a replay. */
export interface ReplayReceivers {
  /** Required without `to` and `group`: every subscriber gets the events, also in its newer handlers and sagas. @defaultValue false */
  readonly toAll?: boolean | undefined
  /** The names of services that exist. A `to` that only resembles one of these, or the receiver of a command, is refused. @defaultValue none */
  readonly services?: readonly string[] | undefined
  /** Accepts such a `to`. @defaultValue false */
  readonly asTyped?: boolean | undefined
}

/** How a replay runs. */
export interface ReplayOptions {
  /** Maximum messages per second. @defaultValue as fast as the relay publishes */
  readonly ratePerSecond?: number | undefined
  /** The call returns an unfinished replay if none of its messages is published for this long. @defaultValue 120 000 */
  readonly idleTimeoutMs?: number | undefined
  /** Makes the call return after its current step. Messages that are already queued are still published. */
  readonly signal?: AbortSignal | undefined
  /** Called after each step that has made progress. */
  readonly onProgress?: ((replay: Replay) => void) | undefined
}

/** A replay as an action. It sends only the messages that were published when its plan was made. */
export interface ReplayAction
  extends
    Omit<ReplayFilter, 'plan'>,
    ReplayReceivers,
    Pick<ReplayOptions, 'ratePerSecond' | 'idleTimeoutMs'> {
  /** The name of the action. */
  readonly action: 'replay'
  /** Only records the replay, so that `resumeReplay` with the action id can run it in the background. @defaultValue false */
  readonly recordOnly?: boolean | undefined
}

/** A request to publish messages again. */
export interface ReplayRequest extends Omit<ReplayFilter, 'plan'>, ReplayReceivers, ReplayOptions {
  /** Who requests it, for the audit. */
  readonly actor: string
  /** Why, for the audit. */
  readonly reason: string
}

/** Publishes retained messages of the outbox again. */
export interface ReplayOperations {
  /** A dry run: counts what a replay would publish and what retention has deleted, and changes nothing. */
  planReplay(filter: Omit<ReplayFilter, 'plan'> & ReplayReceivers): Promise<ReplayPlan>
  /**
   * Has the running instances publish messages again, under their ids and in key order, and waits for them. Check
   * `isFinished` of the result.
   *
   * @throws InvalidOperationError if its plan has a `refusal`.
   */
  replay(request: ReplayRequest): Promise<Replay>
  /** Continues a replay where it has stopped. The audit lists the ids. */
  resumeReplay(id: string, options?: ReplayOptions): Promise<Replay>
  /** The replays with their progress at their last step, newest first. */
  replays(page?: PageRequest): Promise<Page<Replay>>
}

/** A replay in the audit. `redriveId` is its id, and `count` the number of messages that it has queued. */
export interface ReplayEntry extends Omit<AuditEntry, 'action'> {
  /** What was done. */
  readonly action: 'replay'
}
