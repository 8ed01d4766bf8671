import type { Listed, ListRange, RedriveAudit, RedriveSummary, ActionRecord } from '@litebus/core/adapter'
import type { Approval, RedrivePlan } from '@litebus/redrive'
import type { Context } from './options.ts'
import { type List, readPage } from './pages.ts'
import type { ReplayEntry } from './replay/types.ts'
import { sendOf } from './sends/audit.ts'
import type { AuditEntry, Page, PageRequest } from './types.ts'
import { subjectOf } from './subject.ts'
import { nameOfEntry } from './action-name.ts'
import { alarmList, type AlarmEntry } from './alarms.ts'
import { readRequest } from './arguments.ts'
import { limitList, type LimitEntry } from './limits.ts'
import { matches, type AuditCriteria } from './selection/criteria.ts'

/** The records of a redrive have no field for its filter, so that follows their reason. */
const selectionMark = '\nSelection: '
const longestSelection = 500

/** Adds the filter of a plan to the reason of its approval. Ids are left out, since each record has its own. */
export function withSelection<T extends { readonly approval: Approval }>(
  options: T,
  { request }: RedrivePlan,
  selection: object = {},
): T {
  const { groups: cause, handlerGroups: group, contracts: contract, tenants: tenant } = request
  const { orderingKeys: orderingKey, errors: error, from, before } = request
  const subject = subjectOf({
    cause,
    group,
    contract,
    tenant,
    orderingKey,
    error,
    from,
    before,
    ...selection,
  })
  const { approval } = options
  // The guard refuses a blank reason.
  if (subject === '' || !approval.reason.trim()) return options
  const reason = approval.reason + selectionMark + subject.slice(0, longestSelection).toWellFormed()
  return { ...options, approval: { ...approval, reason } }
}

/** Separates the operator's reason of a redrive from its filter. */
export function splitReason(stored: string): Pick<AuditEntry, 'reason' | 'subject'> {
  const at = stored.lastIndexOf(selectionMark)
  return at < 0
    ? { reason: stored }
    : { reason: stored.slice(0, at), subject: stored.slice(at + selectionMark.length) }
}

/** An entry of any kind. */
type Audited = AuditEntry | ReplayEntry | ActionRecord | LimitEntry | AlarmEntry

/** Reads a page of the audit. */
export async function readAudit(
  context: Context,
  page: PageRequest & AuditCriteria = {},
): Promise<Page<Audited>> {
  const request = readRequest('audit', page)
  const actions: List<ActionRecord> = (range) => context.work.wholeActions(range)
  return readPage<Audited>(
    [...auditLists(context), replayList(context), actions, limitList(context), alarmList(context)],
    request,
    ({ at }) => -at.getTime(),
    (entry) =>
      nameOfEntry(entry) === (request.action ?? nameOfEntry(entry)) &&
      entry.actor === (request.actor ?? entry.actor) &&
      matches(request, { at: entry.at }),
  )
}

/** The lists of the audit, newest first: pauses and resumes, and redrives and purges. */
function auditLists({ store, control, audit }: Context): readonly List<AuditEntry>[] {
  return [
    async (range) =>
      (await control.history(range)).map(({ item: { state, ...change }, position }) => ({
        item: { action: state === 'running' ? 'resume' : 'pause', ...change },
        position,
      })),
    async (range) =>
      (await (store.redrives?.(range) ?? summarize(audit, range))).map(
        ({ item: { first, settled, relatives }, position }) => {
          const { target, at, approver: actor, reason, redriveId } = first
          const sent = sendOf(first)
          const action = target === undefined ? 'purge' : 'redrive'
          return {
            item: {
              action,
              at,
              actor,
              ...splitReason(reason),
              redriveId,
              count: settled,
              ...(relatives !== undefined && { relatives }),
              ...sent,
            },
            position,
          }
        },
      ),
  ]
}

/** Reads the whole audit, for a storage that cannot summarize it. */
async function summarize(
  audit: RedriveAudit,
  { limit, after }: ListRange,
): Promise<readonly Listed<RedriveSummary>[]> {
  const summaries = new Map<string, RedriveSummary>()
  for await (const record of audit.read({})) {
    const { first = record, settled = 0, relatives: earlier = 0 } = summaries.get(record.redriveId) ?? {}
    const moved = Number(record.step === 'settled')
    const relatives = earlier + (record.isRelative ? moved : 0)
    summaries.set(record.redriveId, { first, settled: settled + moved, ...(relatives > 0 && { relatives }) })
  }
  return [...summaries.values()]
    .map((item, index) => ({ item, position: [String(index)] as const }))
    .slice(0, Number(after?.[0] ?? Infinity))
    .slice(-limit)
    .reverse()
}

/** The replays, newest first. */
function replayList({ store }: Context): List<ReplayEntry> {
  return async (range) =>
    (await store.replays.list(range)).map(({ item: { id, at, actor, reason, queued }, position }) => ({
      item: { action: 'replay', at, actor, reason, redriveId: id, count: queued },
      position,
    }))
}
