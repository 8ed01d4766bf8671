/*
 * Deletes succeeded messages in two stages. First a message loses its payload, and moves from the line `done` to
 * `stripped`. What is left still recognizes a duplicate. Later the whole message is deleted. Both lines are sorted by the
 * time of the success within each group, so a run reads only what it changes. A message whose sender can still repeat it
 * moves back in its line instead of being deleted.
 */
import type { RetentionRequest, RetentionResult } from '@litebus/core'
import type { MessageAdministration, RetentionScope } from '@litebus/core/adapter'
import { readRetention } from '@litebus/core/internal'
import { readerOf, type Context } from '../database/context.ts'
import { ifBusy } from '../errors/server-errors.ts'
import { endingIn, type QueueRow } from '../database/queue-row.ts'
import { Unit } from '../database/unit.ts'
import { looseEnds, tidy } from '../lease/tidy.ts'
import { Line } from '../schema/tables.ts'
import { literal, micros, now } from '../sql/literals.ts'
import { integer } from '../sql/rows.ts'
import { groupsOf } from './groups.ts'
import { forget } from './forget.ts'
import { expireCells, readEnds } from './senders.ts'
import { strip } from './strip.ts'

export type Retention = Pick<MessageAdministration, 'runRetention' | 'runGroupRetention'>

/** The numbers of rows that a stage has changed, and of those that it has put off. */
interface Counts {
  changed: number
  held: number
}

/** Handles the locked rows of one transaction. */
type Stage = (unit: Unit, rows: readonly QueueRow[]) => Promise<Counts>

const rowsPerTransaction = 500

/** However short the retention is, a message whose sender has not ended is read at most once in this time. */
const recheckMs = 3_600_000

const everyGroup: RetentionScope = { groups: [], isExcluded: true }

export function createRetention(context: Context): Retention {
  const { axis, t, maintenance: database } = context
  const doing = `delete old messages of the ${axis}`

  async function sweep(line: number, { ageMs, limit, scope }: Sweep, stage: Stage): Promise<Counts> {
    const total = { changed: 0, held: 0 }
    let count = 0
    for await (const group of groupsOf(readerOf(context, doing, database), t, line)) {
      if (scope.groups.includes(group) === scope.isExcluded) continue
      for (let isFull = true; isFull && count < limit;) {
        const wanted = Math.min(rowsPerTransaction, limit - count)
        const { changed, held } = await Unit.run(
          context,
          { doing, database, isSingle: true },
          async (unit) => {
            const rows = await unit.lockFound(
              `SELECT seq FROM ${t.queue} FORCE INDEX (line) WHERE line = ${literal(line)} AND grp = ${literal(group)}
            AND place <= ${now} - ${literal(micros(ageMs))} ORDER BY place LIMIT ${literal(wanted)}`,
              'SKIP LOCKED',
            )
            return stage(
              unit,
              rows.filter((row) => row.line === line),
            )
          },
        ).catch(ifBusy({ changed: 0, held: 0 }))
        total.changed += changed
        total.held += held
        count += changed + held
        isFull = changed + held === wanted
      }
      if (count >= limit) break
    }
    return total
  }

  async function retain(
    request: RetentionRequest | undefined,
    scope: RetentionScope,
  ): Promise<RetentionResult> {
    const { retentionMs, dedupRetentionMs, limit } = readRetention(request)
    await context.ready()
    // Rows stay in `ended` while no worker runs.
    const ended = await database.read(
      doing,
      `SELECT seq FROM ${t.queue} FORCE INDEX (line) WHERE ${looseEnds} LIMIT 1000`,
    )
    if (ended.length > 0)
      await tidy(
        context,
        ended.map(({ seq }) => ({ seq: integer(seq) })),
      )
    if (scope.isExcluded) await expireCells(context, limit)
    const payloads = await sweep(Line.done, { ageMs: retentionMs, limit, scope }, async (unit, rows) => ({
      changed: await strip(unit, rows, { keepsGroup: !scope.isExcluded }),
      held: 0,
    }))
    const { changed, held } = await sweep(
      Line.stripped,
      { ageMs: dedupRetentionMs, limit, scope },
      (unit, rows) => forgetOrHold(unit, rows, dedupRetentionMs),
    )
    return { payloads: payloads.changed, identities: changed, ...(held > 0 && { held }) }
  }

  return {
    runRetention: (request) => retain(request, everyGroup),
    async runGroupRetention(request, scope) {
      const { payloads, identities, held = 0 } = await retain(request, scope)
      return { examined: Math.max(payloads, identities + held) }
    },
  }
}

/** Deletes the rows whose senders, and whose copies in other groups, ended at least `ageMs` ago. Puts the others off. */
async function forgetOrHold(unit: Unit, rows: readonly QueueRow[], ageMs: number): Promise<Counts> {
  const holdersOf = (row: QueueRow): (string | undefined)[] => [endingIn(row).senderId, endingIn(row).movedTo]
  const endOf = await readEnds(unit.read, unit.context.inbox, rows.flatMap(holdersOf))
  const expired: QueueRow[] = []
  for (const row of rows) {
    const end = Math.max(...holdersOf(row).map(endOf))
    if (end <= unit.now - micros(ageMs)) expired.push(row)
    else row.place = end === Infinity ? unit.now + micros(Math.max(0, recheckMs - ageMs)) : end
  }
  return { changed: (await forget(unit, expired)).length, held: rows.length - expired.length }
}

/** What one stage of a run may change. */
interface Sweep {
  readonly ageMs: number
  readonly limit: number
  readonly scope: RetentionScope
}
