/* The action `redrive`. It keeps the stages and the audit of `@litebus/redrive`, which reads its dead letters through the selection. */
import type { Axis, Effects } from '@litebus/core/adapter'
import { defaultGroup, definedOptions, sumOfEffects } from '@litebus/core/internal'
import type { GroupReport, RedrivePace, RedrivePlan, RedriveRequest } from '@litebus/redrive'
import { requestDefaults } from '@litebus/redrive/internal'
import { requireSelection } from '../actions/changes.ts'
import type { Draft, Terms } from '../actions/draft.ts'
import type { RedriveSelection } from '../actions/types.ts'
import { readRequest } from '../arguments.ts'
import { withSelection } from '../audit.ts'
import { itemsOf } from '../inbox-reads.ts'
import { note, noteOn, noteOnCount, noteOnIds, type Note } from '../notes/note.ts'
import type { Context } from '../options.ts'
import { collect, mergeBy } from '../partitions/merge.ts'
import { countMessages } from '../selection/select-messages.ts'
import type { MessageSelection } from '../service-types.ts'
import { sumOf } from '../sum.ts'
import { describePauses } from '../workers.ts'
import { readUsers } from './guard.ts'
import { openRedrive, type OpenRedrive } from './places.ts'

const approvalMs = 3_600_000

/** Drafts the redrive of a selection. */
export async function draftRedrive(context: Context, given: RedriveSelection, terms: Terms): Promise<Draft> {
  const request = readRequest('redrive', given) as RedriveSelection & { action: string; axis: Axis }
  const { action, axis, alone, maxRedrives, stages, ratePerSecond, maxFailures, watchMs, ...named } = request
  requireSelection(action, named)
  const { ids } = named
  const selection = {
    ...named,
    state: named.state ?? (ids === undefined ? 'parked' : (['parked', 'cancelled'] as const)),
  }
  const tool = openRedrive(context, selection)
  const plan = await tool.redrive.plan(
    definedOptions<RedriveRequest>({
      places: [axis],
      // Only ids let a redrive take skipped dead letters.
      messageIds: ids?.length === 0 ? undefined : ids,
      before: new Date(terms.storedBy.getTime() + 1),
      // With an id, a redrive continues where an earlier call has stopped.
      redriveId: terms.isPreview ? undefined : terms.actionId,
      maxCount: terms.left === Infinity ? undefined : Math.max(1, terms.left),
      alone,
      maxRedrives,
    }),
  )
  const { count, revivedRelatives: relatives = 0, unmatchedIds } = plan
  return {
    effects: sumOfEffects([{ redriven: { selected: count, relatives } }]),
    omitted: [...omissionsOf(plan, tool), ...(await noteOnEnded(context, axis, named))],
    notes: [
      ...(count > 0 ? [note('redrive')] : []),
      ...(plan.cutOff.length > 0 ? [note('beyondLimit', { limit: requestDefaults.limit })] : []),
      ...noteOnCount('overtakes', plan.overtakingCount ?? 0),
      ...tool.notes,
      ...(await noteOnPauses(context, plan)),
    ],
    details: { causes: plan.groups, ...(unmatchedIds && { unmatchedIds }) },
    async perform({ approval: { actor: approver, reason }, signal, report }) {
      if (terms.left <= 0) return {}
      const causes = new Map<string, GroupReport>()
      const pace = definedOptions<RedrivePace>({ stages, ratePerSecond, maxFailures, watchMs })
      const options = {
        ...pace,
        ...(signal && { signal }),
        approval: { approver, reason, scope: [axis], expiresAt: new Date(context.clock.now() + approvalMs) },
        onProgress(cause: GroupReport) {
          const all = [...causes.set(cause.groupId, cause).values()]
          report({ count: all.reduce((sum, { moved }) => sum + moved, 0), causes: all })
        },
      }
      const { redrive } = openRedrive(context, selection, await readUsers(context))
      const { groups } = await redrive.execute(plan, withSelection(options, { ...plan, request: {} }, named))
      const stayed = sumOf(
        groups.map(({ chosen, moved, kept }) => chosen - moved - (kept['GONE_MEANWHILE'] ?? 0)),
      )
      return {
        causes: groups,
        unfinished: [
          ...noteOnCount('redriveStopped', stayed),
          ...(await noteOnDeadRelatives(context, terms.actionId, tool.relatives)),
        ],
      }
    },
  }
}

/** The selection of all cancelled messages also lists those that no redrive can bring back. */
async function noteOnEnded(context: Context, axis: Axis, selection: MessageSelection): Promise<Note[]> {
  if (selection.outcome !== 'cancelled' || selection.ids !== undefined) return []
  const counts = await countMessages(context, axis, { ...selection, state: 'succeeded' }, 'group')
  return noteOnCount('cancelledForGood', sumOf(collect(counts, 'count')))
}

/** Names the planned relatives that a redrive has not moved, and that are still dead letters. */
async function noteOnDeadRelatives(
  context: Context,
  redriveId: string,
  ids: readonly string[],
): Promise<Note[]> {
  const left = new Set(ids)
  if (left.size === 0) return []
  for await (const { step, messageId } of context.audit.read({ redriveId }))
    if (step === 'settled') left.delete(messageId)
  const messages = collect(await itemsOf(context, 'inbox', [...left]), 'message')
  return noteOn(
    'relativesStayDead',
    messages.filter(({ state }) => state === 'parked'),
  )
}

function omissionsOf(
  { refused, refusedCounts, skippedCount = 0, unmatchedIds = [] }: RedrivePlan,
  { refusals }: OpenRedrive,
): Note[] {
  const ofParents = refused.flatMap(({ code, letter: { messageId: id } }) => {
    const refusal = code === 'parent' ? refusals.get(id) : undefined
    return refusal ? { ids: [id], refusal } : []
  })
  return [
    ...noteOnCount('notDeadLetters', unmatchedIds.length),
    ...noteOnCount('skipped', skippedCount),
    ...noteOnCount('redrivenOften', refusedCounts.redrivenOften ?? 0),
    ...noteOnCount('failedAgain', refusedCounts.failedAgain ?? 0),
    ...mergeBy([ofParents], ['refusal'], (a, b) => ({ ...a, ids: [...a.ids, ...b.ids] })).flatMap(
      ({ refusal, ids }) => noteOnIds(refusal.code, ids, refusal.values),
    ),
    ...noteOnCount('relativesRefuse', (refusedCounts.parent ?? 0) - ofParents.length),
  ]
}

/** What the audit records of a redrive; undefined if it has moved nothing. */
export async function readRedriven({ audit }: Context, redriveId: string): Promise<Effects | undefined> {
  const redriven = { selected: 0, relatives: 0 }
  for await (const { step, target, isRelative, place } of audit.read({ redriveId }))
    if (step === 'settled' && target === place) redriven[isRelative ? 'relatives' : 'selected'] += 1
  return redriven.selected + redriven.relatives === 0 ? undefined : { redriven }
}

/** Names the pauses that will hold the messages of a redrive. */
export async function noteOnPauses({ control }: Context, { groups, request }: RedrivePlan): Promise<Note[]> {
  const inInbox = groups.filter(({ place }) => place === 'inbox')
  if (request.forPurge === true || inInbox.length === 0) return []
  // A role may be allowed to redrive, but not to read the pauses.
  const pauses = await control.pauses().catch(() => [])
  const messages = inInbox.map(({ handlerGroup: group = defaultGroup, contract }) => ({ group, contract }))
  return describePauses(pauses, messages).map((pause) => note('willWait', { pause }))
}
