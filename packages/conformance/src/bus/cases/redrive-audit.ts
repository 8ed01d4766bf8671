import { deepStrictEqual } from 'node:assert/strict'
import type { RedriveAudit, RedriveAuditFilter, RedriveRecord } from '@litebus/core/adapter'
import { allOf, having, type BusCase } from '../support.ts'

const concern = 'redrive audit'

const place = 'orders.dead'

function aRecord(index: number, over: Partial<RedriveRecord> = {}): RedriveRecord {
  return {
    redriveId: 'r1',
    at: new Date(1_800_000_000_000 + index),
    approver: "o'neill",
    reason: 'the "warehouse" is open, {again}',
    place,
    letterId: String(index),
    messageId: `m${String(index)}`,
    groupId: 'g1',
    step: 'settled',
    ...over,
  }
}

async function read(audit: RedriveAudit, filter: RedriveAuditFilter = {}): Promise<RedriveRecord[]> {
  const records: RedriveRecord[] = []
  for await (const record of audit.read(filter)) records.push(record)
  return records
}

/** The audit keeps what an interrupted redrive needs to resume. */
export const redriveAuditCases: readonly BusCase[] = [
  {
    concern,
    needs: allOf('redriveAudit'),
    title: 'returns records in write order, filtered by place, redrive and message',
    async run({ storage }) {
      const audit = having(storage, 'redriveAudit').redriveAudit
      const many = Array.from({ length: 2300 }, (_, index) => aRecord(index))
      const other = aRecord(7, { redriveId: 'r2', place: 'inbox', outcome: 'ABSORBED', target: 'orders' })
      await audit.append(many)
      await audit.append([other])
      deepStrictEqual(await read(audit), [...many, other])
      deepStrictEqual(await read(audit, { place }), many)
      deepStrictEqual(await read(audit, { redriveId: 'r2' }), [other])
      deepStrictEqual(await read(audit, { place, messageIds: ['m7', "m'8", 'm2299'] }), [many[7], many[2299]])
    },
  },
  {
    concern,
    needs: allOf('redriveAudit'),
    title: 'counts the redrives that have settled and sent a dead letter of a group',
    async run({ storage }) {
      const audit = having(storage, 'redriveAudit').redriveAudit
      const target = 'orders'
      await audit.append([
        ...['r1', 'r1', 'r2'].map((redriveId, index) => aRecord(index, { redriveId, target })),
        aRecord(3, { redriveId: 'purge' }),
        aRecord(4, { redriveId: 'elsewhere', target, place: 'inbox' }),
        aRecord(5, { groupId: 'g2', target, step: 'intended' }),
      ])
      const counts = await audit.countRedrives(place, ['g1', 'g2'])
      deepStrictEqual([counts.get('g1'), counts.get('g2') ?? 0], [2, 0])
    },
  },
  {
    concern,
    needs: allOf('redriveAudit'),
    title: 'deletes only old records',
    async run({ storage }) {
      const audit = having(storage, 'redriveAudit').redriveAudit
      const young = aRecord(5200)
      await audit.append([...Array.from({ length: 5200 }, (_, index) => aRecord(index)), young])
      deepStrictEqual(await audit.forget(young.at), 5200)
      deepStrictEqual(await read(audit), [young])
    },
  },
  {
    concern,
    needs: allOf('redriveAudit'),
    title: 'sets the outcome only of matching settled records that have none',
    async run({ storage }) {
      const audit = having(storage, 'redriveAudit').redriveAudit
      const others = [
        aRecord(1, { step: 'published' }),
        aRecord(1, { outcome: 'ABSORBED' }),
        aRecord(1, { redriveId: 'r2' }),
        aRecord(1, { place: 'inbox' }),
        aRecord(2),
      ]
      await audit.append([aRecord(1), ...others])
      await audit.setOutcome({ redriveId: 'r1', place, messageIds: ['m1'] }, 'COMPLETED')
      deepStrictEqual(await read(audit), [aRecord(1, { outcome: 'COMPLETED' }), ...others])
    },
  },
]
