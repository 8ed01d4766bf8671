import type { RedriveAudit, RedriveAuditFilter, RedriveRecord } from '@litebus/core/adapter'

/** An in-memory audit, for tests and read-only tools. */
export function memoryAudit(): RedriveAudit & { readonly records: readonly RedriveRecord[] } {
  const records: RedriveRecord[] = []
  return {
    records,
    append(added) {
      for (const record of added) records.push(record)
      return Promise.resolve()
    },
    setOutcome(filter, outcome) {
      const matches = matcherOf(filter)
      records.forEach((record, index) => {
        if (record.step === 'settled' && matches(record)) records[index] = { outcome, ...record }
      })
      return Promise.resolve()
    },
    async *read(filter) {
      yield* records.filter(matcherOf(filter))
      await Promise.resolve()
    },
    countRedrives(place, groupIds) {
      const redrives = new Map(groupIds.map((groupId) => [groupId, new Set<string>()]))
      for (const record of records) {
        if (record.place === place && record.step === 'settled' && record.target !== undefined)
          redrives.get(record.groupId)?.add(record.redriveId)
      }
      return Promise.resolve(new Map([...redrives].map(([groupId, ids]) => [groupId, ids.size])))
    },
    forget(before) {
      const kept = records.filter(({ at }) => at >= before)
      const forgotten = records.length - kept.length
      records.length = 0
      for (const record of kept) records.push(record)
      return Promise.resolve(forgotten)
    },
  }
}

function matcherOf({ redriveId, place, messageIds }: RedriveAuditFilter): (record: RedriveRecord) => boolean {
  const asked = messageIds === undefined ? undefined : new Set(messageIds)
  return (record) =>
    (redriveId === undefined || record.redriveId === redriveId) &&
    (place === undefined || record.place === place) &&
    (asked?.has(record.messageId) ?? true)
}
