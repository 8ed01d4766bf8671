/* The table `redrive`, which records the progress of redrives and purges of dead letters. */
import type {
  Listed,
  ListRange,
  RedriveAudit,
  RedriveAuditFilter,
  RedriveRecord,
  RedriveSummary,
} from '@litebus/core/adapter'
import { hasJson } from '../database/selection-sql.ts'
import { readerOf, type Context } from '../database/context.ts'
import {
  allOf,
  beyond,
  binary,
  bySize,
  deleteFrom,
  inChunks,
  isAmong,
  jsonLiteral,
  literal,
  micros,
  nameOf,
} from '../sql/literals.ts'
import { integer, nameOrNull, parsed, text, type Row } from '../sql/rows.ts'

const pageSize = 1000
const doing = 'use the audit of redrives'

const named = (value: string): string => binary(nameOf(value))

export function createRedriveAudit(context: Context): RedriveAudit {
  const { t, maintenance, ready } = context
  const read = readerOf(context, doing, maintenance)
  async function* pages(condition: string): AsyncGenerator<readonly Row[]> {
    for (let after = 0, isFull = true; isFull;) {
      const rows = await read(
        `SELECT n, doc FROM ${t.redrive} WHERE ${condition} AND n > ${literal(after)} ORDER BY n LIMIT ${literal(pageSize)}`,
      )
      yield rows
      after = integer(rows.at(-1)?.n)
      isFull = rows.length === pageSize
    }
  }
  async function write(statements: readonly string[]): Promise<void> {
    await ready()
    await maintenance.transaction(doing, ({ defer }) => Promise.resolve(statements.map(defer)))
  }
  return {
    append(records) {
      const rows = records.map((record) => {
        const { redriveId, place, messageId, groupId, step, at, target } = record
        // A purge is no redrive of its group.
        const names = [redriveId, place, messageId, target === undefined ? '\0' : groupId].map(named)
        return `(NULL, ${names.join()}, ${literal(step)}, ${literal(micros(at.getTime()))}, ${jsonLiteral(record)})`
      })
      return write(
        [...bySize(rows, ({ length }) => length, 256 * 1024)].map(
          (some) => `INSERT INTO ${t.redrive} VALUES ${some.join()}`,
        ),
      )
    },
    async setOutcome(filter, outcome) {
      for await (const rows of pages(`${conditionOf(filter)} AND step = 'settled'`))
        await write(
          rows.map(
            ({
              n,
              doc,
            }) => `UPDATE ${t.redrive} SET doc = ${jsonLiteral({ outcome, ...(parsed(doc) as object) })}
            WHERE n = ${literal(integer(n))} AND doc = ${literal(doc)}`,
          ),
        )
    },
    async *read(filter) {
      for await (const rows of pages(conditionOf(filter))) yield* rows.map(recordOf)
    },
    async countRedrives(place, groupIds) {
      const counts = new Map<string | null, number>()
      for (const some of inChunks(groupIds))
        for (const {
          family,
          count,
        } of await read(`SELECT family, COUNT(DISTINCT redrive) AS count FROM ${t.redrive}
          WHERE ${isAmong('family', some, named)} AND place = ${named(place)} AND step = 'settled' GROUP BY family`))
          counts.set(nameOrNull(family), integer(count))
      return new Map(groupIds.map((id) => [id, counts.get(nameOf(id)) ?? 0]))
    },
    async forget(before) {
      let count = 0
      for await (const rows of pages(`at < ${literal(micros(before.getTime()))}`))
        for (const some of inChunks(rows)) {
          const old = some.map(({ n }) => literal(integer(n)))
          count += (await maintenance.write(doing, deleteFrom(t.redrive, 'n', old))).affected
        }
      return count
    },
  }
}

/** See `OperationsStore.redrives`. */
export async function listRedrives(
  context: Context,
  { limit, after }: ListRange,
): Promise<Listed<RedriveSummary>[]> {
  const { redrive } = context.t
  const read = readerOf(context, doing, context.maintenance)
  const rows = await read(`SELECT n, doc,
      (SELECT COUNT(*) FROM ${redrive} o WHERE o.redrive = r.redrive AND o.step = 'settled') AS settled,
      (SELECT COUNT(*) FROM ${redrive} o WHERE o.redrive = r.redrive AND o.step = 'settled' AND ${hasJson('o.doc', '"isRelative":true')}) AS relatives
    FROM ${redrive} r JOIN (SELECT MIN(n) AS n FROM ${redrive} GROUP BY redrive
      HAVING ${allOf([beyond('MIN(n)', '<', after)])} ORDER BY 1 DESC LIMIT ${literal(limit)}) page USING (n) ORDER BY n DESC`)
  return rows.map((row) => {
    const { redriveId, at, approver, reason, target } = recordOf(row)
    const first = { redriveId, at, approver, reason, ...(target !== undefined && { target }) }
    const relatives = integer(row.relatives)
    return {
      item: { first, settled: integer(row.settled), ...(relatives > 0 && { relatives }) },
      position: [text(row.n)],
    }
  })
}

function conditionOf({ redriveId, place, messageIds }: RedriveAuditFilter): string {
  return allOf([
    redriveId !== undefined && `redrive = ${named(redriveId)}`,
    place !== undefined && `place = ${named(place)}`,
    messageIds && isAmong('message', messageIds, named),
  ])
}

function recordOf({ doc }: Row): RedriveRecord {
  const stored = parsed(doc) as Omit<RedriveRecord, 'at'> & { readonly at: string }
  return { ...stored, at: new Date(stored.at) }
}
