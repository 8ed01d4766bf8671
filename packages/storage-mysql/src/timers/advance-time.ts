import { cancelledByOperator } from '@litebus/core/internal'
import type { Context } from '../database/context.ts'
import { limitCellOf, type Buckets } from '../lease/group-limits.ts'
import { turnsCellOf, type Turns } from '../lease/rate-store.ts'
import { saveCell } from '../database/cells.ts'
import { Line, State } from '../schema/tables.ts'
import { binary, jsonLiteral, literal, micros, now } from '../sql/literals.ts'
import { integer, parsed, text } from '../sql/rows.ts'
import type { Timer } from './timer-document.ts'
import { documentsOf, savingOf } from './timer-table.ts'

/** For the test bus: moves the stored times of the inbox back, which has the effect of advancing the server's clock. */
export async function advanceTime(context: Context, ms: number): Promise<void> {
  const { t, axis } = context
  const span = literal(micros(ms))
  const earlier = <T extends Timer>(timer: T): T => ({
    ...timer,
    at: timer.at - ms,
    deadline: timer.deadline && timer.deadline - ms,
  })
  await context.ready()
  await context.maintenance.transaction('advance time', async ({ run, defer }) => {
    const documents = documentsOf((await run(`SELECT name, doc FROM ${t.timer} FOR UPDATE`)).rows)
    for (const doc of documents.values()) doc.timer &&= earlier(doc.timer)
    ;(await savingOf(context, documents)).forEach(defer)
    for (const { n, doc } of (await run(`SELECT n, doc FROM ${t.trigger} FOR UPDATE`)).rows)
      defer(
        `UPDATE ${t.trigger} SET due_at = due_at - ${span}, doc = ${jsonLiteral(earlier(parsed(doc) as Timer))} WHERE n = ${literal(integer(n))}`,
      )
    const groups = new Set(
      (await run(`SELECT DISTINCT grp FROM ${t.queue}`)).rows.map(({ grp }) => text(grp)),
    )
    for (const { doc } of (
      await run(`SELECT doc FROM ${t.cell} WHERE LOCATE(${literal('{"turnsOf":')}, doc) = 1`)
    ).rows) {
      const { turnsOf, nextTurnAt, heldUntil } = parsed(doc) as Turns
      groups.add(turnsOf)
      defer(
        saveCell(t, turnsCellOf(turnsOf), {
          turnsOf,
          nextTurnAt: nextTurnAt - ms,
          heldUntil: heldUntil - ms,
        }),
      )
    }
    for (const group of groups) {
      const name = limitCellOf(axis, group)
      const buckets = parsed(
        (await run(`SELECT doc FROM ${t.cell} WHERE name = ${binary(name)} FOR UPDATE`)).rows[0]?.doc,
      ) as Buckets | undefined
      if (buckets !== undefined)
        defer(
          saveCell(
            t,
            name,
            buckets.map(([tenant, tokens, at]) => [tenant, tokens, at - micros(ms)]),
          ),
        )
    }
    defer(`UPDATE ${t.queue} SET place = GREATEST(place - ${span}, LEAST(place, ${now})), due_at = GREATEST(due_at - ${span}, ${now})
      WHERE state = ${literal(State.waiting)} AND due_at > ${now}`)
    defer(`UPDATE ${t.saga} SET ended_at = ended_at - ${span} WHERE ended_at > 0`)
    // A redrive adds the time since the cancellation to the timeout of children.
    defer(
      `UPDATE ${t.queue} SET ended_at = ended_at - ${span} WHERE line = ${literal(Line.dead)} AND failure_code = ${literal(cancelledByOperator.code)}`,
    )
  })
  context.wake()
}
