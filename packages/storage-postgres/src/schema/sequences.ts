import { asAfterSwitchOver, SequenceBehindError } from '../errors/internal-errors.ts'
import { literal, type AxisNames, type Names } from '../sql/names.ts'
import type { Row, Run } from '../sql/statement.ts'
import { serverStart } from './current/check-server.ts'

/** A sequence and the highest number that it must have passed. */
interface Counter {
  readonly sequence: string
  /** SQL for that number. */
  readonly highest: string
  /** The table whose rows use the sequence. */
  readonly table: string
  /** SQL that repairs the effects of writes made while the sequence was behind. */
  readonly repair?: string
}

/** The message sequence, checked before the first write. Cheap: it reads an index and a small table. */
function positions({ sequence, message, lane }: AxisNames): Counter {
  const highest = `greatest((select max(seq) from ${message}),
    (select max(greatest(run_to, safe_from - 1, pending_from - 1)) from ${lane}))`
  // If retention had freed sequence numbers, messages may have been written below their lane's scan position.
  const repair = `update ${lane} set safe_from = 0, pending_from = 0, pending_xid = 0`
  return { sequence, highest, table: message, repair }
}

/** How much of a queue is examined. No index has the generations, and leased rows are near the head. */
type Extent = 'head' | 'all'

/** The sequence of lease generations. */
function generations({ generation, queue, lane }: AxisNames, extent: Extent): Counter {
  const rows = extent === 'all' ? queue : `(select generation from ${queue} order by seq limit 10000) q`
  const highest = `greatest((select max(generation) from ${rows}), (select max(generation) from ${lane}))`
  return { sequence: generation, highest, table: queue }
}

/** The redrive audit's sequence, if this role may set it. Runtime roles need no privileges on it. */
async function auditLines(run: Run, { redrive }: Names): Promise<readonly Counter[]> {
  const rows = await run(
    `select s from pg_catalog.pg_get_serial_sequence(pg_catalog.to_regclass($1::text)::text, 'id') s
    where has_table_privilege(pg_catalog.to_regclass($1::text), 'select')
      and has_sequence_privilege(s, 'select') and has_sequence_privilege(s, 'update')`,
    [redrive],
  )
  const highest = `(select max(id) from ${redrive})`
  return rows.map(([sequence]) => ({ sequence: String(sequence), highest, table: redrive }))
}

async function allCounters(run: Run, names: Names, extent: Extent): Promise<readonly Counter[]> {
  const { inbox, outbox, dedup, dedupGeneration } = names
  return [
    positions(inbox),
    positions(outbox),
    generations(inbox, extent),
    generations(outbox, extent),
    { sequence: dedupGeneration, highest: `(select max(generation) from ${dedup})`, table: dedup },
    ...(await auditLines(run, names)),
  ]
}

/** Lists each sequence that would reissue a number. */
export async function sequenceFaults(run: Run, names: Names): Promise<readonly string[]> {
  return (await run(behindSql(await allCounters(run, names, 'head')), [])).map(faultOf)
}

/**
 * Checks only the message sequences, and returns the start time of the server that was checked. One statement does
 * both, since during a switch-over a pool has connections to two servers.
 *
 * @throws SequenceBehindError when a sequence would reissue a number.
 */
export async function refuseSequenceBehind(run: Run, axes: readonly AxisNames[]): Promise<string> {
  const rows = await run(`${behindSql(axes.map(positions))} union all select null, ${serverStart}, null`, [])
  const behind = rows.find(([sequence]) => sequence != null)
  if (behind !== undefined) throw new SequenceBehindError(faultOf(behind))
  return rows[0]?.[1] ?? ''
}

/** SQL that is true if {@link refuseSequenceBehind} would throw. */
export function isSequenceBehind(axes: readonly AxisNames[]): string {
  return `exists (${behindSql(axes.map(positions))})`
}

/** Advances sequences that are behind, blocking concurrent writers meanwhile. Must run in a transaction. */
export async function repairSequences(run: Run, names: Names): Promise<void> {
  const counters = await allCounters(run, names, 'all')
  const behind = (await run(behindSql(counters), [])).map(([sequence]) => sequence)
  for (const { table, sequence, highest, repair } of counters) {
    if (!behind.includes(sequence)) continue
    await run(`lock table ${table} in share row exclusive mode`, [])
    if (repair !== undefined) await run(repair, [])
    await run(
      `select setval(${literal(sequence)}::regclass, greatest(${highest}, (select last_value from ${sequence})))::text`,
      [],
    )
  }
}

/** The table snapshot predates the sequence read, so concurrent writers cannot cause a false positive. */
function behindSql(counters: readonly Counter[]): string {
  return counters
    .map(
      ({ sequence, highest }) =>
        `select ${literal(sequence)}, h.highest::text, s.last_value::text from ${sequence} s, (select ${highest} as highest) h
        where h.highest >= s.last_value + s.is_called::integer`,
    )
    .join(' union all ')
}

function faultOf([sequence, highest, last]: Row): string {
  return `expected sequence ${String(sequence)} to be ahead of its table, found it at ${String(last)} where ${String(highest)} is taken, ${asAfterSwitchOver}`
}
