/* Counts the stored content by its encryption key, and by its contract version. */
import type { Axis, KeyUse, VersionUse } from '@litebus/core/adapter'
import { keyIdOf, keyIdsOf } from '@litebus/core/internal'
import { headBytes, headOfMember, operatorsReader, scanMessages } from '../admin/seen-messages.ts'
import { hasJson, isDead, isDone } from '../database/selection-sql.ts'
import type { Context } from '../database/context.ts'
import { endingIn, isDeadLetter, isQueued, storedFailuresOf } from '../database/queue-row.ts'
import { Line, State } from '../schema/tables.ts'
import { literal } from '../sql/literals.ts'
import { integer, parsed, text, type Row } from '../sql/rows.ts'
import { scanSagas } from './erasure.ts'
import { scanTimers } from './pending-timers.ts'

type Axes = Readonly<Record<Axis, Context>>

/** One use for each piece of content that is not empty. */
function usesOf(
  place: KeyUse['place'],
  contents: readonly (Uint8Array | string | null | undefined)[],
): KeyUse[] {
  return contents.flatMap((content) => (content?.length ? { keyId: keyIdOf(content), place, count: 1 } : []))
}

/** Reads a whole table in the order of its primary key. `key` gives that key of a row as SQL. */
async function* scanTable(
  context: Context,
  { select, columns, key }: { select: string; columns: string; key: (row: Row) => string },
): AsyncGenerator<Row> {
  const pageSize = 1000
  for (let rest = 'TRUE', isFull = true; isFull;) {
    const rows = await operatorsReader(context)(
      `${select} WHERE ${rest} ORDER BY ${columns} LIMIT ${literal(pageSize)}`,
    )
    yield* rows
    rest = key(rows.at(-1) ?? {})
    isFull = rows.length === pageSize
  }
}

/** See `WorkStore.keyUses`. */
export async function* keyUses({ inbox, outbox }: Axes): AsyncGenerator<KeyUse> {
  for await (const { message } of scanTimers(inbox)) yield* usesOf('timers', [message.body])
  for await (const { body = '', progress } of scanSagas(inbox, undefined))
    for (const keyId of new Set([keyIdOf(body), ...(progress.keptKeys ?? [])]))
      yield { keyId, place: 'sagas', count: 1 }
  for (const [table, column, valueOf] of [
    [inbox.t.step, 'name', (row: Row) => literal(row.name)],
    [inbox.t.signal, 'position', (row: Row) => literal(integer(row.position))],
  ] as const)
    for await (const { head } of scanTable(inbox, {
      select: `SELECT home, ${column}, ${headOfMember('doc', 'value')} AS head FROM ${table}`,
      columns: `home, ${column}`,
      key: (row) =>
        `home >= ${literal(row.home)} AND (home > ${literal(row.home)} OR ${column} > ${valueOf(row)})`,
    }))
      // The head of an empty text is its closing quote.
      if (!text(head).startsWith('"')) yield* usesOf('retained', [head])
  for await (const { head } of scanTable(inbox, {
    select: `SELECT id, position, LEFT(value, ${literal(headBytes)}) AS head FROM ${inbox.t.output}`,
    columns: 'id, position',
    key: ({ id, position }) =>
      `id >= ${literal(id)} AND (id > ${literal(id)} OR position > ${literal(integer(position))})`,
  }))
    yield* usesOf('retained', [head])
  for (const context of [inbox, outbox]) yield* keyUsesOfAxis(context)
}

async function* keyUsesOfAxis(context: Context): AsyncGenerator<KeyUse> {
  for await (const page of scanMessages(context, { selection: {}, where: 'digest IS NULL' }))
    for (const { row, record } of page) {
      const place = isQueued(row) ? 'unfinished' : isDeadLetter(row) ? 'deadLetters' : 'retained'
      for (const keyId of keyIdsOf(record.message)) yield { keyId, place, count: 1 }
      const texts = row.state === State.done ? [] : storedFailuresOf(row).map((failure) => failure.text)
      yield* usesOf('retained', [
        row.job.workflow?.accepted?.value,
        endingIn(row).result,
        row.job.progress,
        ...texts,
      ])
    }
  for await (const { texts } of scanTable(context, {
    select: `SELECT n, texts FROM ${context.t.failure}`,
    columns: 'n',
    key: ({ n }) => `n > ${literal(integer(n))}`,
  }))
    yield* usesOf('retained', (parsed(texts) ?? []) as (string | null)[])
}

/** See `WorkStore.versionUses`. */
export async function* versionUses(
  { inbox, outbox }: Axes,
  maxRows: number = Number.MAX_SAFE_INTEGER,
): AsyncGenerator<VersionUse> {
  let timers = 0
  for await (const { message } of scanTimers(inbox)) {
    if (++timers > maxRows) break
    yield {
      contractName: message.contractName,
      contractVersion: message.contractVersion,
      place: 'timers',
      count: 1,
    }
  }
  const resultVersion = `COALESCE(JSON_EXTRACT(CONVERT(ending USING utf8mb4), '$.resultVersion') + 0, version)`
  const hasResult = `${hasJson('ending', '"result":"')} AND NOT ${hasJson('ending', '"result":""')}`
  const places = [
    ['unfinished', inbox, `line <= ${literal(Line.leased)}`],
    ['deadLetters', inbox, `line BETWEEN ${literal(Line.ended)} AND ${literal(Line.dead)} AND ${isDead}`],
    ['results', inbox, `line BETWEEN ${literal(Line.ended)} AND ${literal(Line.done)} AND ${isDone}`],
    ['outbox', outbox, `line <= ${literal(Line.done)} AND size > 0`],
  ] as const
  for (const [place, context, condition] of places)
    for (const row of await operatorsReader(context)(`SELECT contract, used, grp, COUNT(*) AS count FROM (
        SELECT contract, ${place === 'results' ? `IF(${hasResult}, ${resultVersion}, NULL)` : 'version'} AS used, grp FROM ${context.t.queue} FORCE INDEX (line)
        WHERE ${condition} LIMIT ${literal(maxRows)}) uses WHERE used IS NOT NULL GROUP BY contract, used, grp`))
      yield {
        ...{
          contractName: text(row.contract),
          contractVersion: integer(row.used),
          place,
          count: integer(row.count),
        },
        ...((place === 'unfinished' || place === 'deadLetters') && { group: text(row.grp) }),
      }
}
