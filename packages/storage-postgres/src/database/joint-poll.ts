import { onNextTurn } from '@litebus/core/internal'
import { replacePlaceholders, type Row } from '../sql/statement.ts'
import { hedge } from './hedge.ts'

type Read = (doing: string, text: string, values: readonly unknown[]) => Promise<readonly Row[]>

/**
 * If a combined statement has not returned after this time, each of its queries is also sent separately. A
 * locked table then delays only the query that reads that table.
 */
const runAloneAfterMs = 500

/**
 * Creates a `read` function that combines all queries of one turn of the event loop into one statement. That
 * statement is sent after the last of the queries was requested, so no caller gets a result that is older than
 * its call. All columns of the queries must be of type text.
 */
export function createJointPoll(read: Read): Read {
  let batch:
    { readonly queries: Parameters<Read>[]; readonly due: Promise<void>; row?: Promise<Row> } | undefined

  const readAll = async (queries: readonly Parameters<Read>[]): Promise<Row> => {
    const all: unknown[] = []
    const columns = queries.map(([, text, values], index) => {
      const shifted = replacePlaceholders(text, (position) => `$${String(position + all.length)}`)
      all.push(...values)
      return `(select json_agg(array(select value from json_each_text(row_to_json(polled))))::text
        from (${shifted}) polled) as poll_${String(index)}`
    })
    return (await read('read the state of the service', `select ${columns.join(', ')}`, all))[0] ?? []
  }
  return async (...query) => {
    const own = (batch ??= { queries: [], due: new Promise(onNextTurn) })
    const index = own.queries.push(query) - 1
    await own.due
    if (batch === own) batch = undefined
    if (own.queries.length === 1) return read(...query)
    own.row ??= readAll(own.queries)
    const rows = own.row.then((row) => JSON.parse(row[index] ?? '[]') as readonly Row[])
    return hedge(rows, runAloneAfterMs, () => read(...query))
  }
}
