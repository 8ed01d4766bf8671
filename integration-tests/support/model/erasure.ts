import type { Operations } from '@litebus/operations'
import type { Journal } from './journal.ts'
import { partitionOf, type Whole } from './partitions.ts'

/** Erases an ordering key or a tenant. Unlike after a purge, its requests are still repeated, and must have no effect. */
export async function erase(
  operations: Operations,
  { inbox, outbox, readJob }: Whole,
  journal: Journal,
  index: number,
) {
  // The rules of timers and series count their runs, so their keys are left out.
  const calls = journal.calls
    // The tenants of other partitions have timers and sagas too, so only their keys are erased.
    .map(({ key, tenantId }) => ({ key, tenantId: partitionOf(tenantId) === 'home' ? tenantId : undefined }))
    .filter(
      ({ key, tenantId }) =>
        tenantId ?? (key && journal.calls.every((other) => other.key !== key || other.method === 'send')),
    )
  const call = calls[index % calls.length]
  if (call === undefined) return
  const { key, tenantId } = call
  const read = async () =>
    (await Promise.all([inbox, outbox].map((store) => store.query({ limit: 1000 })))).flatMap(
      ({ records }) => records,
    )
  const before = new Map((await read()).map((record) => [record.message.id, record]))
  const result = await operations
    .erase(
      {
        ...(tenantId ? { tenant: tenantId } : { orderingKey: String(key) }),
        cancelUnfinished: index % 3 > 0,
      },
      { actor: 'on-call', reason: 'history' },
    )
    .catch((error: unknown) => {
      // A frozen transaction holds a row.
      if (!/lock|55P03/u.test(String(error))) throw error
    })
  if (result === undefined || result.erased.unfinishedMessages) journal.isCalm = false
  for (const {
    message: { id },
    payload,
  } of await read()) {
    const { message, payload: former } = before.get(id) ?? {}
    const isSelected = tenantId ? message?.tenantId === tenantId : message?.orderingKey === key
    if (isSelected && result?.isComplete && payload === 'stored')
      journal.errors.push('a complete erasure left a payload')
    if (payload === 'stored' || former === 'deleted') continue
    const isCancelled = (await readJob(id))?.state === 'cancelled'
    const messageId = isCancelled ? (message?.originalId ?? id) : ''
    // The label of a row that was written meanwhile is gone.
    for (const label of message
      ? [String(message.headers?.['label'])]
      : journal.calls.map((one) => one.label))
      journal.actions.push({ ...journal.begin(), action: 'erase', id, messageId, label })
  }
}
