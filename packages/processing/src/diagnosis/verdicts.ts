/*
 * Decides which actions apply to a message. The buttons of the console, the commands that the CLI suggests and the lists of the
 * operations API all come from here.
 *
 * The stores have conditions of their own, which they check under their locks. Those may admit more than a verdict does, but never
 * less: an action that a verdict allows has an effect, either at once or after a choice that its plan offers.
 */
import type { WorkItem } from '@litebus/core/adapter'
import { cancelledByOperator, failurePrefix, keyParked } from '@litebus/core/internal'
import { repairOf } from './repairs.ts'
import { stepWaitOf } from './step-waits.ts'
import type { WaitReason } from './wait-reason.ts'

/** An action on one message. `rerunFromStep` is the action `rerun` with `fromStep`. */
export type MessageAction =
  'redrive' | 'rerun' | 'rerunFromStep' | 'signal' | 'runNow' | 'cancel' | 'skip' | 'correct' | 'purge'

/** What is known about a message. */
export interface MessageFacts extends Pick<WorkItem, 'message' | 'isSetAside' | 'readyMs' | 'workflow'> {
  /** Why it waits. */
  readonly reason?: WaitReason | undefined
  /** A failed step that no redrive repeats, if the caller has read the steps. */
  readonly finalStep?: string | undefined
  /** Whether it has ever waited for a signal, if the caller has read the steps. */
  readonly hasWaitedForSignal?: boolean | undefined
}

type Rule = (facts: MessageFacts) => boolean

const isQueued: Rule = ({ message: { state } }) => state !== 'parked' && state !== 'succeeded'
const isWaiting: Rule = (facts) => isQueued(facts) && facts.message.state !== 'leased'
const isParked: Rule = ({ message }) => message.state === 'parked'
const hasPayload: Rule = ({ message }) => message.bytes !== undefined
const hasBegun: Rule = ({ message, workflow }) => (message.step ?? workflow) !== undefined
/** That hold is all that keeps a renamed step from running a second time, and a repair would end it. */
const isHeldByChange: Rule = ({ reason }) => reason?.hold === 'changedWorkflow'
const codeOf = ({ message }: MessageFacts): string | undefined => message.failures.at(-1)?.code

/** A copy runs again through its original, and internal messages never do. */
const isRepeatable: Rule = ({ message: { axis, state, rerunId, outcome, contractName, bytes } }) =>
  axis === 'inbox' &&
  state === 'succeeded' &&
  bytes !== undefined &&
  rerunId === undefined &&
  outcome !== 'cancelled' &&
  (!contractName.startsWith('litebus.') || contractName.startsWith(failurePrefix))

const rules: Readonly<Record<MessageAction, Rule>> = {
  // After a final failure, a redrive would only fail again.
  redrive: (facts) =>
    isParked(facts) && hasPayload(facts) && repairOf(facts.message, facts.finalStep) !== 'chooseStep',
  rerun: (facts) => isRepeatable(facts) && facts.hasWaitedForSignal !== true,
  rerunFromStep: (facts) =>
    hasBegun(facts) &&
    hasPayload(facts) &&
    !isHeldByChange(facts) &&
    (isWaiting(facts) || isParked(facts) || isRepeatable(facts)),
  signal: (facts) =>
    isParked(facts)
      ? hasBegun(facts) && codeOf(facts) !== cancelledByOperator.code
      : isQueued(facts) && facts.message.step?.activity === 'signal',
  // Of the waits of a step, only a backoff can be ended early.
  runNow: (facts) =>
    isWaiting(facts) &&
    (facts.readyMs ?? 0) < 0 &&
    (stepWaitOf(facts.message) === undefined ||
      ['retry', 'postponed'].includes(facts.message.step?.activity ?? '')),
  cancel: isQueued,
  skip: (facts) =>
    isParked(facts) &&
    facts.message.orderingKey !== undefined &&
    facts.isSetAside !== true &&
    codeOf(facts) !== keyParked.code,
  correct: (facts) => (isParked(facts) || isWaiting(facts)) && hasPayload(facts) && !isHeldByChange(facts),
  purge: (facts) => !isQueued(facts) || (isWaiting(facts) && !hasBegun(facts)),
}

/** The actions that apply to a message, those that continue its work first. */
export function actionsFor(facts: MessageFacts): MessageAction[] {
  return (Object.keys(rules) as MessageAction[]).filter((action) => rules[action](facts))
}
