/*
 * A job that keeps its ordering key while it waits for a signal blocks the later messages of that key, and one of them may be the
 * very reply that it waits for. A job that gives the key up can overlap with the next workflow of that key. Only the author knows
 * which is right, so such a job is held until its workflow has `onWait`.
 */
import type { Hold, WorkflowTerms } from '@litebus/core/adapter'
import { isTimerOrderingKey } from '@litebus/core/internal'

/** Why such a job is held. */
export const unchosenWait: Hold = {
  kind: 'unchosenWait',
  text: 'It has an ordering key and waits for a signal, so a reply with that key would wait behind it.',
  remedy:
    "Set onWait: 'releaseKey' on its workflow to let the later messages of the key run, or onWait: 'holdKey' if no reply has that key.",
}

/** What a wait for a signal does with the job's key. Undefined if no reply can wait behind the job. */
export function keyRuleOf(
  { onWait }: WorkflowTerms,
  orderingKey: string | undefined,
  isKeyReleased = false,
): WorkflowTerms['onWait'] | 'unchosen' {
  if (orderingKey === undefined || isKeyReleased || isTimerOrderingKey(orderingKey)) return undefined
  return onWait ?? 'unchosen'
}
