import type { Clock } from '@litebus/core'
import type { DeadLetterCount, DeadLetterReader, DeadLetterSearch } from '@litebus/core/adapter'
import { countErrors, selectionOfSearch } from '@litebus/core/internal'
import { recordOf } from './administration.ts'
import type { AxisState } from './axis-state.ts'
import type { Row } from './row.ts'
import { causeOf, keyOf, selectRows } from './select-rows.ts'

/** Creates the dead-letter search of one axis. */
export function createDeadLetterReader(state: AxisState, clock: Clock): DeadLetterReader {
  const select = (search: DeadLetterSearch): Promise<Row[]> =>
    Promise.resolve(selectRows(state, selectionOfSearch(search), clock.now()).map((row) => ({ ...row })))
  return {
    async count(search, { maxErrors }) {
      const groups = new Map<string, [Row, ...Row[]]>()
      for (const row of await select(search)) {
        const key = keyOf(causeOf(row))
        const rows = groups.get(key)
        if (rows === undefined) groups.set(key, [row])
        else rows.push(row)
      }
      return [...groups.values()].map((rows) => countOf(rows, maxErrors))
    },
    async *read(search, { limit, history }) {
      for (const row of (await select(search)).slice(0, limit)) {
        const message = { ...row.message, body: new Uint8Array() }
        const failures = history ? row.failures : row.failures.slice(-1)
        yield { ...recordOf({ ...row, message, failures }, clock.now()), bytes: row.message.body.byteLength }
      }
    },
  }
}

function countOf(rows: readonly [Row, ...Row[]], maxErrors: number): DeadLetterCount {
  const times = rows.map(({ endedAt = 0 }) => endedAt)
  return {
    ...causeOf(rows[0]),
    count: rows.length,
    attempts: rows.reduce((most, { attempts }) => Math.max(most, attempts), 0),
    oldest: new Date(times.reduce((one, other) => Math.min(one, other))),
    newest: new Date(times.reduce((one, other) => Math.max(one, other))),
    errors: countErrors(rows.flatMap(({ failures }) => failures.at(-1)?.text ?? [])).slice(0, maxErrors),
  }
}
