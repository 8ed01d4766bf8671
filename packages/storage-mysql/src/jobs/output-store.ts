/* The output of jobs, in the table `output`. The flag `hasOutput` of a job spares all others a look at that table. */
import type { OutputEntry, OutputStore } from '@litebus/core/adapter'
import { outputPageOf } from '@litebus/core/internal'
import { readerOf, type Context } from '../database/context.ts'
import { homeOf, readRows } from '../database/job-rows.ts'
import { seqOf, type QueueRow } from '../database/queue-row.ts'
import { Unit } from '../database/unit.ts'
import { binary, bySize, deleteFrom, inChunks, isAmong, literal, unionOf } from '../sql/literals.ts'
import { integer, text, textOrNull, uuid, type Row } from '../sql/rows.ts'

/** A larger value is read only once it is certain to be on its page. */
const largestEarlyValue = 1024

/** The rows of one INSERT stay below this size, unless a single row exceeds it. */
const largestInsert = 256 * 1024

export function createOutputStore(context: Context): OutputStore {
  const { t } = context
  const read = readerOf(context, 'read the output of jobs')
  const entryOf = (row: Row): OutputEntry => ({
    position: integer(row.position),
    step: text(row.step),
    size: integer(row.size),
    value: textOrNull(row.value) ?? undefined,
  })
  const isUnread = ({ size, value }: OutputEntry): boolean => size > 0 && value === undefined

  /** Runs one query for each item, in few statements, and returns the rows of each. */
  async function readEach<T>(items: readonly T[], query: (item: T) => string): Promise<readonly Row[][]> {
    const found = items.map((): Row[] => [])
    for (const some of inChunks(items.map((item, n) => `SELECT ${literal(n)} AS n, ${query(item)}`)))
      for (const row of await read(unionOf(some))) found[integer(row.n)]?.push(row)
    return found
  }

  return {
    append: (batches) =>
      Unit.run(context, { doing: 'store the output of jobs' }, async (unit) => {
        await unit.lock(
          batches.map(({ lease }) => seqOf(lease)),
          'SKIP LOCKED',
        )
        const skipped = batches.flatMap(({ lease }) => (unit.get(seqOf(lease)) === undefined ? lease.id : []))
        const existing = new Set((await readRows(unit.read, t, skipped)).map(({ id }) => id))
        const values: string[] = []
        const deletions: string[] = []
        const results = batches.map(({ lease, entries }) => {
          const row = unit.heldBy(lease)
          if (row === undefined) return existing.has(lease.id) ? 'busy' : 'lost'
          row.job.hasOutput = true
          const id = binary(row.id)
          for (const { position, size, step, value } of entries) {
            values.push(`(${id}, ${[position, size, step, value].map(literal).join()})`)
            if (value === undefined)
              deletions.push(
                `${deleteFrom(t.output, 'id', [id])} WHERE step = ${literal(step)} AND position < ${literal(position)}`,
              )
          }
          return 'stored'
        })
        for (const some of bySize(values, ({ length }) => length, largestInsert))
          unit.own.defer(`INSERT IGNORE INTO ${t.output} VALUES ${some.join()}`)
        deletions.forEach(unit.own.defer)
        return results
      }),
    async read(cursors, limits) {
      const found = await readEach(
        cursors,
        ({
          id,
          after,
        }) => `position, step, size, IF(size <= ${literal(largestEarlyValue)}, value, NULL) AS value
        FROM ${t.output} FORCE INDEX (PRIMARY) WHERE id = ${binary(id)} AND position > ${literal(after)}
        ORDER BY position LIMIT ${literal(limits.maxEntries)}`,
      )
      const pages = cursors.map(({ id }, n) => ({
        id,
        ...outputPageOf(
          (found[n] ?? []).map(entryOf).sort((a, b) => a.position - b.position),
          limits,
        ),
      }))
      const incomplete = pages.filter(({ entries }) => entries.some(isUnread))
      const values = await readEach(
        incomplete,
        ({ id, entries }) => `position, value FROM ${t.output} FORCE INDEX (PRIMARY)
        WHERE id = ${binary(id)} AND ${isAmong('position', entries.filter(isUnread), ({ position }) => literal(position))}`,
      )
      const valuesOf = new Map(incomplete.map((page, n) => [page, values[n] ?? []]))
      return pages.map((page) => {
        const late = new Map(
          valuesOf.get(page)?.map(({ position, value }) => [integer(position), text(value)]),
        )
        const entries = page.entries.map((one) => ({ ...one, value: one.value ?? late.get(one.position) }))
        // A reset may have deleted a value between the two reads.
        return entries.some(isUnread) ? { entries: [], hasMore: true } : { entries, hasMore: page.hasMore }
      })
    },
    async summarize(id) {
      const rows = await read(
        `SELECT step, MAX(position) AS position, SUM(size) AS size FROM ${t.output} WHERE id = ${binary(id)} GROUP BY step`,
      )
      return rows.map((row) => ({
        step: text(row.step),
        position: integer(row.position),
        size: integer(row.size),
      }))
    },
    async countChildren(ids) {
      const parents = (await readRows(read, t, ids)).filter(({ job }) => job.hasSteps === true)
      const counts = new Map<string | undefined, number>()
      for (const some of inChunks(parents.map(homeOf)))
        for (const { home, count } of await read(
          `SELECT home, COUNT(*) AS count FROM ${t.child} FORCE INDEX (home) WHERE ${isAmong('home', some, binary)} GROUP BY home`,
        ))
          counts.set(uuid(home), integer(count))
      const homes = new Map(parents.map((row) => [row.id, homeOf(row)]))
      return ids.map((id) => counts.get(homes.get(id)) ?? 0)
    },
  }
}

/** Gives a locked row a copy of the output of another. */
export function copyOutput({ t, own }: Unit, from: Readonly<QueueRow>, to: QueueRow): void {
  if (from.job.hasOutput !== true) return
  own.defer(`INSERT IGNORE INTO ${t.output}
    SELECT ${binary(to.id)}, position, size, step, value FROM ${t.output} WHERE id = ${binary(from.id)}`)
  to.job.hasOutput = true
}
