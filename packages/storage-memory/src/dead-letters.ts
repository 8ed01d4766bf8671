import type { Clock } from '@litebus/core'
import type {
  DeadLetterCause,
  DeadLetterCount,
  DeadLetterReader,
  DeadLetterSearch,
} from '@litebus/core/adapter'
import { countErrors, defaultGroup, errorContains } from '@litebus/core/internal'
import { recordOf } from './administration.ts'
import type { AxisState } from './axis-state.ts'
import { tenantOf, type Row } from './row.ts'

/** Creates the dead-letter search of one axis. */
export function createDeadLetterReader(state: AxisState, clock: Clock): DeadLetterReader {
  const select = (search: DeadLetterSearch): Promise<Row[]> =>
    Promise.resolve(
      [...state.byId.values()]
        .filter((row) => row.place === 'dead' && matches(row, search))
        .sort((one, other) => one.sequence - other.sequence)
        .map((row) => ({ ...row })),
    )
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

function causeOf({ message: { contractName, group = defaultGroup }, failures }: Row): DeadLetterCause {
  const { category = 'UNKNOWN', code = 'UNKNOWN' } = failures.at(-1) ?? {}
  return { contractName, group, category, code }
}

function keyOf({ contractName, group, category, code }: DeadLetterCause): string {
  return JSON.stringify([contractName, group, category, code])
}

function matches(row: Row, search: DeadLetterSearch): boolean {
  const { message, endedAt = 0, failures } = row
  const { from, before } = search
  const cause = causeOf(row)
  const allows = (wanted: readonly string[] | undefined, value: string | undefined): boolean =>
    wanted?.some((one) => one === value) ?? true
  return (
    allows(search.ids, message.id) &&
    allows(search.sourceIds, message.sourceId ?? message.id) &&
    allows(search.contracts, cause.contractName) &&
    allows(search.tenants, tenantOf(row)) &&
    allows(search.groups, cause.group) &&
    allows(search.orderingKeys, message.orderingKey) &&
    allows(search.causes?.map(keyOf), keyOf(cause)) &&
    (search.errors?.some((part) => errorContains(failures.at(-1)?.text ?? '', part)) ?? true) &&
    (from === undefined || endedAt >= from.getTime()) &&
    (before === undefined || endedAt < before.getTime())
  )
}
