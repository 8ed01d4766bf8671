import type { RedriveAudit, RedriveRecord } from '@litebus/core/adapter'

/** An in-memory audit, for tests and read-only tools. */
export function memoryAudit(): RedriveAudit & { readonly records: readonly RedriveRecord[] } {
  const records: RedriveRecord[] = []
  return {
    records,
    append(added) {
      records.push(...added)
      return Promise.resolve()
    },
    async *read({ redriveId, place, messageIds }) {
      const asked = messageIds === undefined ? undefined : new Set(messageIds)
      for (const record of records) {
        const isMeant =
          (redriveId === undefined || record.redriveId === redriveId) &&
          (place === undefined || record.place === place) &&
          (asked?.has(record.messageId) ?? true)
        if (isMeant) yield record
      }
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
      records.splice(0, records.length, ...kept)
      return Promise.resolve(forgotten)
    },
  }
}
