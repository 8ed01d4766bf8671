import { cancelledByOperator } from '@litebus/core/internal'
import type { Context } from '../database/context.ts'
import type { Bucket, Holds, KeyHold } from '../lease/limit-cells.ts'
import { Line, State } from '../schema/tables.ts'
import { binary, jsonLiteral, literal, micros, now } from '../sql/literals.ts'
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
    const shift = async <T>(start: string, change: (doc: T) => T): Promise<void> => {
      const { rows } = await run(
        `SELECT name, doc FROM ${t.cell} WHERE LOCATE(${literal(start)}, doc) = 1 FOR UPDATE`,
      )
      for (const { name, doc } of rows)
        defer(`UPDATE ${t.cell} SET doc = ${jsonLiteral(change(parsed(doc) as T))}, expires_at = expires_at - ${span}
          WHERE name = ${binary(nameOrNull(name))}`)
    }
    await shift<Holds>('{"turnsOf":', (holds) => ({
      ...holds,
      heldUntil: (holds.heldUntil ?? 0) - ms,
      keys: (holds.keys ?? []).map(([key, until]) => [key, until - ms]),
    }))
    await shift<KeyHold>('{"keyHeldUntil":', (hold) => ({ ...hold, keyHeldUntil: hold.keyHeldUntil - ms }))
    // Only the cells with buckets are arrays of arrays.
    await shift<readonly Bucket[]>('[[', (buckets) =>
      buckets.map(([key, tokens, at, fullAt, ...rest]): Bucket =>
        fullAt === undefined
          ? [key, tokens, at - micros(ms)]
          : [key, tokens, at - micros(ms), fullAt - micros(ms), ...rest],
      ),
    )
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
