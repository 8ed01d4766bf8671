import { definedOptions, isUuid, selectedIn } from '@litebus/core/internal'
import type {
  ActionRecord,
  AuditCriteria,
  AuditEntry,
  MessageDetails,
  PageRequest,
} from '@litebus/operations'
import { dashed, describeLimits, nameOfEntry, totalOf } from '@litebus/operations/internal'
import { partitionColumn } from '../partitions/column.ts'
import { paragraph } from '../terminal.ts'
import { periodOf } from '../times.ts'
import type { SelectionOptions } from './selection.ts'
import { fullPage, printPage, timeOf, type Invocation, type Service } from './invocation.ts'

type Entry = Omit<AuditEntry, 'action'> &
  Partial<Pick<ActionRecord, 'subject' | 'messageIds' | 'partition' | 'effects'>> & {
    readonly action: string
  }

/** Ids that are listed for one redrive. */
const mostIds = 1000

/** Prints the actions of operators. */
export async function audit(
  invocation: Invocation<
    PageRequest &
      SelectionOptions & { readonly ids?: boolean; readonly action?: string; readonly approver?: string }
  >,
): Promise<void> {
  const { operations, options, terminal } = invocation
  const { ids = false, approver: actor } = options
  const criteria = definedOptions<AuditCriteria>({
    action: options.action?.replaceAll(/-(.)/gu, (_, letter: string) => letter.toUpperCase()),
    actor,
    ...periodOf(options, terminal),
  })
  const page = await fullPage(options, (range) => operations.auditTrail({ ...criteria, ...range }))
  const items: Entry[] = []
  for (const entry of page.items) {
    const action = nameOfEntry(entry)
    if ('messageIds' in entry) items.push({ ...entry, action, count: entry.count ?? entry.messageIds.length })
    else if ('override' in entry)
      items.push({ ...entry, subject: `${entry.group}: ${describeLimits(entry.override)}` })
    else if (entry.action === 'acknowledge') items.push({ ...entry, subject: entry.name })
    else if ('redriveId' in entry)
      items.push({
        ...entry,
        ...('sentContract' in entry && { action, subject: entry.sentContract }),
        ...(ids && { messageIds: await settledBy(invocation, entry.redriveId) }),
      })
    else items.push(entry)
  }
  printPage(
    invocation,
    { ...page, items },
    {
      columns: [
        { title: 'time', value: ({ at }) => timeOf(at) },
        { title: 'action', value: ({ action }) => dashed(action) },
        { title: 'of', value: subjectOf },
        partitionColumn((row) => row),
        { title: 'messages', value: ({ count }) => count ?? '-' },
        {
          title: 'relatives',
          value: ({ effects = {} }) => totalOf(effects) - selectedIn(effects) || '',
          isOptional: true,
        },
        { title: 'by', value: ({ actor }) => actor },
        { title: 'reason', value: ({ reason }) => reason },
      ],
      ifEmpty: Object.values(criteria).some(Boolean) ? 'No entry matches.' : 'The audit log is empty.',
    },
  )
  if (!ids || invocation.json) return
  for (const { at, action, count = 0, messageIds = [] } of items) {
    const heading = `${timeOf(at)} ${dashed(action)}, ${String(messageIds.length)} of ${String(count)} messages:`
    if (messageIds.length > 0) invocation.terminal.out(`\n${paragraph(heading, ...messageIds)}`)
  }
}

function subjectOf({ subject, messageIds = [], redriveId, action, group = 'all groups' }: Entry): string {
  if (redriveId !== undefined && action !== 'send')
    return subject === undefined ? redriveId : `${redriveId}: ${subject}`
  if (subject === '') return `${messageIds[0] ?? ''}${messageIds.length > 1 ? ' and others' : ''}`
  return subject ?? redriveId ?? group
}

async function settledBy({ storage }: Service, redriveId: string): Promise<readonly string[]> {
  const ids: string[] = []
  for await (const { step, messageId } of storage.redriveAudit?.read({ redriveId }) ?? [])
    if (step === 'settled' && ids.push(messageId) === mostIds) break
  return ids
}

/** Who has purged a message, if the audit knows. */
export async function purgeOf(
  { storage }: Service,
  id: string,
): Promise<Pick<AuditEntry, 'at' | 'actor' | 'reason'> | undefined> {
  if (!isUuid(id)) return undefined
  const [last] = await storage.operations.work.actions(id, { limit: 1 })
  if (last?.item.action === 'purge') return last.item
  for (const place of ['inbox', 'outbox'])
    for await (const { step, target, at, approver, reason } of storage.redriveAudit?.read({
      place,
      messageIds: [id],
    }) ?? [])
      if (step === 'settled' && target === undefined) return { at, actor: approver, reason }
  return undefined
}

/** Why a message has no payload. */
export function lossOf({ actions }: Pick<MessageDetails, 'actions'>): string {
  const erasure = actions?.find(({ action }) => action === 'erase')
  return erasure === undefined
    ? 'deleted by retention'
    : `erased by ${erasure.actor} at ${timeOf(erasure.at)}`
}
