import type { ParkedMessage } from '@litebus/core/adapter'
import { readerOf, type Context } from '../database/context.ts'
import { State } from '../schema/tables.ts'
import { isAmong, literal } from '../sql/literals.ts'
import { integer } from '../sql/rows.ts'
import { candidateOf, type Proposal } from './look.ts'
import { tidy } from './tidy.ts'

/** Replaces the look for `LeaseRequest.woken`: applies the wake-ups of these jobs, and proposes those that are not leased. */
export async function proposeWoken(
  context: Context,
  group: string,
  sequences: readonly string[],
  parked: ParkedMessage[],
): Promise<readonly Proposal[]> {
  const { t } = context
  const rows = await readerOf(
    context,
    'lease woken jobs',
  )(`SELECT seq, lane, line, place, priority, tenant,
      EXISTS (SELECT 1 FROM ${t.note} n FORCE INDEX (seq) WHERE n.seq = q.seq) AS has_note
    FROM ${t.queue} q FORCE INDEX (PRIMARY)
    WHERE ${isAmong('seq', sequences.map(Number), literal)} AND grp = ${literal(group)} AND state = ${literal(State.waiting)}`)
  const noted = rows.filter((row) => integer(row.has_note) === 1)
  await tidy(
    context,
    noted.map(({ seq }) => ({ seq: integer(seq), hasNote: true })),
    undefined,
    parked,
  )
  return rows.map(candidateOf)
}
