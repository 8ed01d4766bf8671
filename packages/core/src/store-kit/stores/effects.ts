/* Plans, results and the audit count what an action does in the same way: by effect, and apart for the relatives of its messages. */
import type { Rewind } from '../../ports/operations/family-store.ts'
import type { ActionRecord, Effect, Effects } from '../../ports/operations/work-audit.ts'
import type { MessageChange } from '../../ports/operations/work-changes.ts'

/** The usual effect of each change. */
export const effectOfAction: Readonly<
  Record<Exclude<ActionRecord['action'], 'unsubscribe' | 'erase'> | 'retry', Effect>
> = {
  runNow: 'madeDue',
  cancel: 'cancelled',
  skip: 'skipped',
  purge: 'deleted',
  correct: 'corrected',
  retry: 'redriven',
  moveTimer: 'moved',
  cancelTimer: 'deleted',
  endSaga: 'ended',
  runSchedule: 'requested',
}

/** Adds up effects, and leaves out those that no message has. */
export function sumOfEffects(all: Iterable<Effects>): Effects {
  const sum: { -readonly [Name in Effect]?: Effects[Name] & object } = {}
  for (const effects of all)
    for (const [name, { selected, relatives }] of Object.entries(effects)) {
      const earlier = sum[name as Effect] ?? { selected: 0, relatives: 0 }
      if (selected + relatives > 0)
        sum[name as Effect] = {
          selected: earlier.selected + selected,
          relatives: earlier.relatives + relatives,
        }
    }
  return sum
}

/** The number of selected messages that have any effect. */
export function selectedIn(effects: Effects = {}): number {
  return Object.values(effects).reduce((sum, { selected }) => sum + selected, 0)
}

/** What the audit records of a batch that has changed `ids`. Like a rerun, a retry counts as `runNow`. */
export function auditOfChange(
  { action, axis, descendants }: MessageChange,
  { ids, cleaningUp = [] }: { readonly ids: readonly string[]; readonly cleaningUp?: readonly string[] },
): Pick<ActionRecord, 'action' | 'axis' | 'messageIds'> & { readonly effects: Effects } {
  const messageIds = [...new Set(ids.flatMap((id) => [id, ...(descendants?.get(id) ?? [])]))]
  return {
    action: action === 'retry' ? 'runNow' : action,
    axis,
    messageIds,
    effects: sumOfEffects([
      { [effectOfAction[action]]: { selected: ids.length - cleaningUp.length, relatives: 0 } },
      { cleaningUp: { selected: cleaningUp.length, relatives: 0 } },
      { cancelled: { selected: 0, relatives: messageIds.length - ids.length } },
    ]),
  }
}

/** The effects of a rerun from a step on some of its messages. */
export function effectsOfRewind({ id, revived, cancelled }: Rewind, messageIds: readonly string[]): Effects {
  return sumOfEffects([
    {
      rerun: { selected: Number(messageIds.includes(id)), relatives: 0 },
      redriven: { selected: 0, relatives: revived.length },
      cancelled: { selected: 0, relatives: cancelled.length },
    },
  ])
}

/** An audited batch with the number of its messages. */
type Batch = Pick<ActionRecord, 'action' | 'rerunId' | 'signal' | 'effects'> & { readonly count: number }

/** What the batches of one action have done together; undefined without any. */
export function effectsOfBatches(batches: readonly Batch[]): Effects | undefined {
  return batches.length === 0
    ? undefined
    : sumOfEffects(batches.map((one) => one.effects ?? usualEffects(one)))
}

function usualEffects({ action, rerunId, signal, count }: Batch): Effects {
  if (action === 'unsubscribe' || action === 'erase') return {}
  const effect = signal !== undefined ? 'signalled' : rerunId !== undefined ? 'rerun' : effectOfAction[action]
  const isOfOne = ['moveTimer', 'cancelTimer', 'endSaga', 'runSchedule'].includes(action)
  return { [effect]: { selected: isOfOne ? 1 : count, relatives: 0 } }
}
