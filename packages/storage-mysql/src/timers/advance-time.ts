import { cancelledByOperator } from '@litebus/core/internal'
import type { Context } from '../database/context.ts'
import { holdCellOf, type Buckets, type Holds } from '../lease/limit-usage.ts'
import { saveCell } from '../database/cells.ts'
import { Line, State } from '../schema/tables.ts'
import { jsonLiteral, literal, micros, now } from '../sql/literals.ts'
import { integer, nameOrNull, parsed } from '../sql/rows.ts'
import type { Timer } from './timer-document.ts'
import { documentsOf, savingOf } from './timer-table.ts'

/** For the test bus: moves the stored times of the inbox back, which has the effect of advancing the server's clock. */
export async function advanceTime(context: Context, ms: number): Promise<void> {
  const { t } = context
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
    for (const { doc } of (
      await run(`SELECT doc FROM ${t.cell} WHERE LOCATE(${literal('{"turnsOf":')}, doc) = 1`)
    ).rows) {
      const { turnsOf, heldUntil = 0, keys = [] } = parsed(doc) as Holds
      const holds: Holds = {
        turnsOf,
        heldUntil: heldUntil - ms,
        keys: keys.map(([key, until]) => [key, until - ms]),
      }
      defer(saveCell(t, holdCellOf(turnsOf), holds))
    }
    // Only the cells with buckets are arrays of arrays.
    for (const { name, doc } of (
      await run(`SELECT name, doc FROM ${t.cell} WHERE LOCATE(${literal('[[')}, doc) = 1 FOR UPDATE`)
    ).rows) {
      const buckets: Buckets = (parsed(doc) as Buckets).map(([owner, tokens, at]) => [
        owner,
        tokens,
        at - micros(ms),
      ])
      defer(saveCell(t, nameOrNull(name) ?? '', buckets))
    }
    defer(`UPDATE ${t.ticket} SET reserved_until = reserved_until - ${span} WHERE reserved_until IS NOT NULL`)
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
