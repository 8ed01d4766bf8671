/*
 * Deletes succeeded messages in two stages. First a message loses its payload, and moves from the line `done` to
 * `stripped`. What is left still recognizes a duplicate. Later the whole message is deleted. Both lines are sorted by the
 * time of the success within each group, so a run reads only what it deletes.
 */
import type { RetentionRequest, RetentionResult } from '@litebus/core'
import { readRetention, type MessageAdministration, type RetentionScope } from '@litebus/core/adapter'
import { readerOf, type Context } from '../database/context.ts'
import { ifBusy } from '../errors/server-errors.ts'
import { type QueueRow } from '../database/queue-row.ts'
import { Unit } from '../database/unit.ts'
import { looseEnds, tidy } from '../lease/tidy.ts'
import { Line } from '../schema/tables.ts'
import { literal, micros, now } from '../sql/literals.ts'
import { integer } from '../sql/rows.ts'
import { groupsOf } from './groups.ts'
import { deleteNamed, forget } from './forget.ts'
import { strip } from './strip.ts'

export type Retention = Pick<MessageAdministration, 'runRetention' | 'runGroupRetention'>

/** Handles the locked rows of one transaction, and returns the number that it has changed. */
type Stage = (unit: Unit, rows: readonly QueueRow[]) => Promise<number>

const rowsPerTransaction = 500

const everyGroup: RetentionScope = { groups: [], isExcluded: true }

export function createRetention(context: Context): Retention {
  const { axis, t, maintenance: database } = context
  const doing = `delete old messages of the ${axis}`

  async function sweep(line: number, { ageMs, limit, scope }: Sweep, stage: Stage): Promise<number> {
    let count = 0
    for await (const group of groupsOf(readerOf(context, doing, database), t, line)) {
      if (scope.groups.includes(group) === scope.isExcluded) continue
      for (let isFull = true; isFull && count < limit;) {
        const wanted = Math.min(rowsPerTransaction, limit - count)
        const changed = await Unit.run(context, { doing, database, isSingle: true }, async (unit) => {
          const rows = await unit.lockFound(
            `SELECT seq FROM ${t.queue} FORCE INDEX (line) WHERE line = ${literal(line)} AND grp = ${literal(group)}
            AND place <= ${now} - ${literal(micros(ageMs))} ORDER BY place LIMIT ${literal(wanted)}`,
            'SKIP LOCKED',
          )
          return stage(
            unit,
            rows.filter((row) => row.line === line),
          )
        }).catch(ifBusy(0))
        count += changed
        isFull = changed === wanted
      }
      if (count >= limit) break
    }
    return count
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
    if (scope.isExcluded) await deleteNamed(database, t.cell, `expires_at <= ${now}`, limit)
    return {
      payloads: await sweep(Line.done, { ageMs: retentionMs, limit, scope }, (unit, rows) =>
        strip(unit, rows, { keepsGroup: !scope.isExcluded }),
      ),
      identities: await sweep(
        Line.stripped,
        { ageMs: dedupRetentionMs, limit, scope },
        async (unit, rows) => (await forget(unit, rows)).length,
      ),
    }
  }

  return {
    runRetention: (request) => retain(request, everyGroup),
    async runGroupRetention(request, scope) {
      const { payloads, identities } = await retain(request, scope)
      return { examined: Math.max(payloads, identities) }
    },
  }
}

/** What one stage of a run may change. */
interface Sweep {
  readonly ageMs: number
  readonly limit: number
  readonly scope: RetentionScope
}
