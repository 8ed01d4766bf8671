import type { JobKeyStore, KeyRole, RowKind, SequencedRow } from '@litebus/core/adapter'
import { readerOf, type Context } from '../database/context.ts'
import { hasJson, isDone, isSetAside } from '../database/selection-sql.ts'
import { Line } from '../schema/tables.ts'
import { binary, deleteFrom, inChunks, isAmong, literal, now, unionOf } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { integer, integerOrNull, text, uuid, type Read, type Row } from '../sql/rows.ts'

const doing = 'read the keys of jobs'
const writing = 'store the keys of jobs'

/**
 * The server draws the sequence of a row just before it inserts the row, and no query can see that moment. So a sequence
 * counts as inserted or given up once it is this old.
 */
const insertMs = 2000

/** The most rows that one call of `settledSequence` examines. */
const settledPerCall = 500

const openLines = Array.from({ length: Line.dead + 1 }, (_, line) => line)
const sequenced = ({ id, seq }: Row): SequencedRow => ({ id: uuid(id), sequence: integer(seq) })

/** The FROM clause for the entries `e`, read by an index, with their queue rows `q`. */
function entriesWithRows({ lookup, queue }: Tables, index: 'name' | 'PRIMARY'): string {
  return `${lookup} e FORCE INDEX (${index}) STRAIGHT_JOIN ${queue} q FORCE INDEX (id) ON q.id = e.id`
}

/** The jobs `q` that have a key and their payload, with their messages and side rows. */
export function jobsWithKey(t: Tables, name: string): { readonly from: string; readonly where: string } {
  return {
    from: `${t.lookup} e FORCE INDEX (name) STRAIGHT_JOIN ${t.queue} q FORCE INDEX (id) USING (id)
      STRAIGHT_JOIN ${t.message} m FORCE INDEX (PRIMARY) USING (id) LEFT JOIN ${t.side} s USING (seq)`,
    where: `e.name = ${binary(name)} AND e.role = 'job' AND line <> ${literal(Line.stripped)}`,
  }
}

/** Builds the index of business keys. */
export function createJobKeyStore(context: Context): JobKeyStore {
  const { t, database } = context
  const read = readerOf(context, doing)
  /** The last sequence at earlier calls, oldest first. */
  let seen: { readonly sequence: number; readonly at: number }[] = []

  async function listUnindexed(
    reader: Read,
    kinds: readonly RowKind[],
    after: number,
    limit: number,
  ): Promise<SequencedRow[]> {
    const select = (columns: string, index: string, { group, contractName }: RowKind): string =>
      `SELECT ${columns} FROM ${t.queue} q FORCE INDEX (${index}) LEFT JOIN ${t.lookup} e FORCE INDEX (PRIMARY) ON e.id = q.id
      WHERE grp = ${literal(group)} AND contract = ${literal(contractName)} AND NOT ${isDone} AND e.id IS NULL`
    let from = after + 1
    if (kinds.length === 0) return []
    // The index `kind` also has the history, so a scan from the start first asks where the rows of interest begin.
    if (after === 0) {
      const firsts = await reader(
        unionOf(
          kinds.map(
            (kind) => `${select('MIN(seq) AS seq', 'line', kind)} AND ${isAmong('line', openLines, literal)}`,
          ),
        ),
      )
      from = Math.min(...firsts.map(({ seq }) => integerOrNull(seq) ?? Infinity))
      if (from === Infinity) return []
    }
    const rest = `AND is_cancelled = 0 AND seq >= ${literal(from)} ORDER BY seq LIMIT ${literal(limit)}`
    return (await reader(unionOf(kinds.map((kind) => `${select('q.id, seq', 'kind', kind)} ${rest}`))))
      .map(sequenced)
      .sort((a, b) => a.sequence - b.sequence)
      .slice(0, limit)
  }

  return {
    listUnindexed: (...given) => listUnindexed(read, ...given),
    async settledSequence(kinds, after) {
      const cutoff = performance.now() - insertMs
      const [last] = await read(`SELECT MAX(seq) AS seq FROM ${t.queue}`)
      const sequence = integerOrNull(last?.seq) ?? 0
      const old = seen.findLast(({ at }) => at <= cutoff)
      seen = [...seen.filter(({ at }) => at >= (old?.at ?? 0)), { sequence, at: performance.now() }]
      if (old === undefined || old.sequence <= after) return Math.min(after, sequence)
      const uncommitted: Read = (sql) => database.readUncommitted(doing, sql)
      const rows = await listUnindexed(uncommitted, kinds, after, settledPerCall)
      const sequences = rows.map((row) => row.sequence)
      const committed =
        rows.length === 0
          ? []
          : await read(`SELECT seq FROM ${t.queue} WHERE ${isAmong('seq', sequences, literal)}`)
      const isCommitted = new Set(committed.map(({ seq }) => integer(seq)))
      const firstUnsure = sequences.find((one) => !isCommitted.has(one)) ?? sequences[settledPerCall - 1]
      return Math.min(sequence, old.sequence, (firstUnsure ?? Infinity) - 1)
    },
    async read(ids) {
      const rows = await read(`SELECT q.id, seq, COUNT(e.id) AS entries, MAX(cancelled_by) AS cancelled_by
        FROM ${t.queue} q FORCE INDEX (id) LEFT JOIN ${t.lookup} e FORCE INDEX (PRIMARY) ON e.id = q.id
        WHERE ${isAmong('q.id', ids, binary)} GROUP BY q.id, seq`)
      return rows.map((row) => ({
        ...sequenced(row),
        isIndexed: integer(row.entries) > 0,
        cancelledBy: row.cancelled_by == null ? undefined : uuid(row.cancelled_by),
      }))
    },
    async add(entries) {
      const values = entries.map(
        ({ id, role, name, scope, origin, position, cancelledBy }) =>
          `(${binary(id)}, ${literal(role)}, ${[name, scope, origin].map(binary).join()}, ${literal(position)}, ${binary(cancelledBy)})`,
      )
      await database.transaction(writing, ({ defer }) => {
        // Two processes that add the same entries in the same order cannot deadlock.
        for (const some of inChunks(values.toSorted()))
          defer(`INSERT INTO ${t.lookup} VALUES ${some.join()} ON DUPLICATE KEY UPDATE id = id`)
        return Promise.resolve()
      })
    },
    async listJobs({ name, scope, position }, after, limit) {
      const rows = await read(`SELECT e.id, position FROM ${entriesWithRows(t, 'name')}
        WHERE name = ${binary(name)} AND role = 'job' AND scope = ${binary(scope)} AND position > ${literal(after)} AND position < ${literal(position)}
          AND (NOT ${isDone} OR ${hasJson('ending', '"movedTo":')} AND NOT ${hasJson('ending', '"wasRerun":true')})
        ORDER BY position LIMIT ${literal(limit)}`)
      return rows.map((row) => ({ id: uuid(row.id), position: integer(row.position) }))
    },
    async listEvents(jobIds, upTo) {
      const ofRole = (role: KeyRole): string => `SELECT j.id AS job, e.id, e.role, e.position
        FROM ${t.lookup} j FORCE INDEX (PRIMARY) STRAIGHT_JOIN ${entriesWithRows(t, 'name')}
        WHERE ${isAmong('j.id', jobIds, binary)} AND e.name = j.name AND e.role = ${literal(role)} AND e.scope = j.scope
          AND e.position > j.position AND e.position <= ${literal(upTo)} AND e.origin <> j.origin
          AND NOT ${isDone} AND (${isSetAside}) IS NOT TRUE AND (generation > 0 OR due_at <= ${now})`
      return (await read(unionOf([ofRole('cancel'), ofRole('signal')]))).map((row) => ({
        ...{ jobId: uuid(row.job), eventId: uuid(row.id) },
        ...{ role: text(row.role) as KeyRole, position: integer(row.position) },
      }))
    },
    async markCancelled(jobIds, eventId) {
      await database.write(
        writing,
        `UPDATE ${t.lookup} FORCE INDEX (PRIMARY) SET cancelled_by = ${binary(eventId)}
        WHERE ${isAmong('id', jobIds, binary)} AND cancelled_by IS NULL`,
      )
    },
    async remove(id) {
      await database.write(writing, deleteFrom(t.lookup, 'id', [binary(id)]))
    },
    async prune(after, limit) {
      const rows = await read(`SELECT e.id, line
        FROM (SELECT id FROM ${t.lookup} ${after === undefined ? '' : `WHERE id > ${binary(after)}`} ORDER BY id LIMIT ${literal(limit)}) e
        LEFT JOIN ${t.queue} q FORCE INDEX (id) ON q.id = e.id ORDER BY e.id`)
      const gone = rows.filter(({ line }) => (integerOrNull(line) ?? Line.stripped) === Line.stripped)
      for (const some of inChunks([...new Set(gone.map(({ id }) => binary(uuid(id))))]))
        await database.write(writing, deleteFrom(t.lookup, 'id', some))
      return rows.length < limit ? undefined : uuid(rows.at(-1)?.id)
    },
  }
}
