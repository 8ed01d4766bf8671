/* The table `failure`, which has the dead letters that were redriven, purged or cancelled for good. */
import type { Listed, ListRange, PastFailure } from '@litebus/core/adapter'
import { cancelledByOperator } from '@litebus/core/internal'
import { storedFailuresOf, type QueueRow, type StoredFailure } from '../database/queue-row.ts'
import type { Unit } from '../database/unit.ts'
import { allOf, beyond, binary, isAmong, jsonLiteral, literal } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { dateOf, integer, parsed, text, uuid, type Read } from '../sql/rows.ts'

/** Records a dead letter that is about to be none any more. */
export function keepFailure(unit: Unit, row: QueueRow): void {
  const failures = storedFailuresOf(row)
  const values = [
    ...[row.group, row.contractName, row.failureCode ?? '', row.endedAt ?? unit.now].map((one) =>
      literal(one),
    ),
    jsonLiteral(failures.map((failure) => ({ ...failure, text: undefined }))),
    jsonLiteral(failures.map((failure) => failure.text)),
  ]
  unit.own.defer(`INSERT INTO ${unit.t.failure} VALUES (NULL, ${binary(row.id)}, ${values.join()})`)
}

/** Deletes the error texts of the former dead letters of some rows, since these can quote their payloads. */
export function forgetErrorTexts(unit: Unit, rows: readonly QueueRow[]): void {
  unit.own.defer(
    `UPDATE ${unit.t.failure} FORCE INDEX (id) SET texts = NULL WHERE ${isAmong('id', rows, ({ id }) => binary(id))}`,
  )
}

/** See `WorkStore.pastFailures`. */
export async function listFailures(
  read: Read,
  t: Tables,
  id: string | undefined,
  { limit, after }: ListRange,
): Promise<Listed<PastFailure>[]> {
  const isWanted = id === undefined ? `code <> ${literal(cancelledByOperator.code)}` : `id = ${binary(id)}`
  const rows = await read(`SELECT * FROM ${t.failure} WHERE ${allOf([isWanted, beyond('n', '<', after)])}
    ORDER BY n DESC LIMIT ${literal(limit)}`)
  return rows.map((row) => {
    const texts = (parsed(row.texts) ?? []) as readonly (string | null)[]
    const failures = (parsed(row.failures) as readonly StoredFailure[]).map((failure, index) => {
      const error = texts[index] ?? undefined
      return { ...failure, at: new Date(failure.at), ...(error !== undefined && { text: error }) }
    })
    const [contractName, group, at] = [text(row.contract), text(row.grp), dateOf(integer(row.at))]
    return { item: { id: uuid(row.id), contractName, group, at, failures }, position: [text(row.n)] }
  })
}
