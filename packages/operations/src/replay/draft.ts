/* The action `replay`. Its action id is the id of the replay, whose record also serves as its audit. */
import type { Replay, ReplayFilter } from '@litebus/core/adapter'
import { definedOptions } from '@litebus/core/internal'
import { onSelected, type Draft, type Terms } from '../actions/draft.ts'
import type { ActionResult } from '../actions/plan-types.ts'
import { readShape } from '../arguments.ts'
import { choicesOf } from '../notes/describe.ts'
import { note, noteOnCount } from '../notes/note.ts'
import type { Context } from '../options.ts'
import { requireGroup } from '../workers.ts'
import { actionShape, filterNames } from './arguments.ts'
import { checkReceivers } from './receivers.ts'
import { continueReplay } from './run.ts'
import type { ReplayAction, ReplayPlan, ReplayReceivers } from './types.ts'
import { replayWarnings } from './warnings.ts'

type Request = ReplayFilter & ReplayReceivers

function filterOf(request: Request): ReplayFilter {
  const fields = Object.entries(request).filter(([name]) => name === 'plan' || filterNames.includes(name))
  return definedOptions<ReplayFilter>(Object.fromEntries(fields))
}

/** The filter of a request, and what is wrong with its receivers. */
async function prepare(context: Context, request: Request) {
  const { toAll, services, asTyped } = request
  const filter = filterOf(request)
  if (filter.group !== undefined) await requireGroup(context, filter.group)
  return { filter, ...(await checkReceivers(context.store.replays, filter, { toAll, services, asTyped })) }
}

/** Counts what a valid request would replay. */
export async function planOfReplay(context: Context, request: Request): Promise<ReplayPlan> {
  const { store, words } = context
  const { filter, refusal, warnings } = await prepare(context, request)
  const survey = await store.replays.survey(filter)
  return {
    ...survey,
    warnings: [...warnings, ...replayWarnings(filter, survey, await store.instances(), words)],
    ...(refusal !== undefined && { refusal }),
    choices: choicesOf(refusal ? [refusal] : []),
  }
}

/** Drafts a replay, or the continuation of the one that an earlier call has recorded. */
export async function draftReplay(context: Context, given: ReplayAction, terms: Terms): Promise<Draft> {
  const { replays } = context.store
  const { actionId: id, storedBy: at, left, isPlanned, isPreview } = terms
  const { ratePerSecond, idleTimeoutMs, recordOnly, ...request } = readShape(actionShape, given, filterNames)
  const recorded = isPreview ? undefined : await replays.advance(id, { limit: 1, maxPending: 0 })
  const isNew = recorded === undefined
  // Without a limit, there is nothing to compare, and a long outbox need not be read twice.
  const needsCount = isNew && (isPreview || isPlanned || left < Infinity)
  const plan = needsCount ? await planOfReplay(context, { ...request, plan: { at, count: 0 } }) : undefined
  const count = plan?.retained?.count ?? 0
  const { refusal } = plan ?? (isNew ? await prepare(context, request) : { refusal: undefined })
  return {
    effects: onSelected('replayed', count),
    omitted: [],
    notes: [],
    // A transaction that was open during the plan has committed since. A replay goes by order, and cannot tell its messages from the planned ones.
    refusal: refusal ?? (count > left ? note('replayHasGrown', { count, limit: left }) : undefined),
    ...(plan && { details: { replay: plan } }),
    async perform({ approval: { actor, reason }, limit, signal, report }) {
      if (isNew)
        await replays.begin({
          id,
          actor,
          reason,
          filter: { ...filterOf(request), ...(plan && { plan: { at, count: limit } }) },
        })
      const replay = await continueReplay(context, id, {
        ratePerSecond,
        idleTimeoutMs,
        signal: recordOnly === true ? AbortSignal.abort() : signal,
        onProgress(progress) {
          report({ count: progress.queued, replay: progress })
        },
      })
      signal?.throwIfAborted()
      return resultOf(replay)
    },
  }
}

/** How many messages of its plan a finished replay has not sent. The plan of one to a handler group has only an upper bound. */
export function missedBy({ filter: { plan, group }, queued, isFinished }: Replay): number {
  return isFinished && group === undefined ? Math.max(0, (plan?.count ?? 0) - queued) : 0
}

function resultOf(replay: Replay): Partial<ActionResult> {
  const { id, queued, blocked, isFinished } = replay
  return {
    replay,
    effects: onSelected('replayed', queued),
    missed: missedBy(replay),
    unfinished: [
      ...(isFinished ? [] : [note('replayUnfinished', { id })]),
      ...noteOnCount('replayBlocked', blocked),
    ],
  }
}
