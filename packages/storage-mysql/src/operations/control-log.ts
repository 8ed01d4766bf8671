/* The table `control`, which has the pauses and the changes of limits. The last row of each scope is in effect. */
import type { ControlChange, ControlLog, LimitChange, Listed, ListRange } from '@litebus/core/adapter'
import { coalesce, completeControlLog, controlRetentionMs, definedOptions } from '@litebus/core/internal'
import { lockCell } from '../database/cells.ts'
import { readerOf, type Context } from '../database/context.ts'
import { allOf, beyond, jsonLiteral, literal, micros, nameOf, now } from '../sql/literals.ts'
import { dateOf, integer, parsed, rowsOf, text, type Read, type Row } from '../sql/rows.ts'

const kinds = { pause: 0, limit: 1 } as const

export function createControlLog(context: Context): ControlLog {
  const states = createLog<ControlChange>(context, kinds.pause)
  const limits = createLog<LimitChange>(context, kinds.limit)
  // The groups of a process ask at the same moment, and share one statement.
  const latestLimits = coalesce(() => limits.latest())
  return {
    ...completeControlLog({
      record: (change) => states.add(change.group, () => change),
      pauses: async () => (await states.latest()).filter(({ state }) => state !== 'running'),
      history: states.history,
    }),
    desiredLimits: async (group) => (await latestLimits()).find((change) => change.group === group)?.override,
    limits: {
      record: (change, patch) =>
        limits.add(change.group, (last) => {
          const patched = { ...last?.override, ...definedOptions(patch) }
          const members = Object.entries(patched).filter(([, value]) => value !== null)
          return { ...change, ...(members.length > 0 && { override: Object.fromEntries(members) }) }
        }),
      current: async () => (await limits.latest()).filter(({ override }) => override !== undefined),
      history: limits.history,
    },
  }
}

/** The changes of one kind. */
interface Log<T> {
  /** The last change of each scope, oldest first. */
  latest(): Promise<T[]>
  /** Adds the change that `rule` makes of the last one. The scope of the whole service is undefined. */
  add(scope: string | undefined, rule: (last: T | undefined) => Omit<T, 'at'>): Promise<void>
  readonly history: (range: ListRange) => Promise<Listed<T>[]>
}

function createLog<T extends { readonly at: Date }>(context: Context, kind: number): Log<T> {
  const { t, database, ready } = context
  const read = readerOf(context, 'read pauses and limits')
  const isOf = (scope?: string): string =>
    allOf([`kind = ${literal(kind)}`, scope !== undefined && `scope = ${literal(scope)}`])
  const changeOf = ({ doc, at }: Row): T => ({ ...(parsed(doc) as T), at: dateOf(integer(at)) })
  const latest = async (reader: Read, scope?: string): Promise<T[]> =>
    (
      await reader(`SELECT doc, at FROM ${t.control}
        JOIN (SELECT MAX(n) AS n FROM ${t.control} WHERE ${isOf(scope)} GROUP BY scope) latest USING (n) ORDER BY n`)
    ).map(changeOf)
  return {
    latest: () => latest(read),
    async add(given, rule) {
      await ready()
      const scope = given ?? ''
      await database.transaction('record a pause or a limit', async ({ run, defer }) => {
        await lockCell(run, t, nameOf('control'))
        const [last] = await latest(rowsOf(run), scope)
        defer(
          `DELETE FROM ${t.control} WHERE ${isOf(scope)} AND at < ${now} - ${literal(micros(controlRetentionMs))}`,
        )
        defer(
          `INSERT INTO ${t.control} VALUES (NULL, ${literal(kind)}, ${literal(scope)}, ${now}, ${jsonLiteral(rule(last))})`,
        )
      })
    },
    history: async ({ limit, after }) =>
      (
        await read(`SELECT n, doc, at FROM ${t.control} WHERE ${allOf([isOf(), beyond('n', '<', after)])}
          ORDER BY n DESC LIMIT ${literal(limit)}`)
      ).map((row) => ({ item: changeOf(row), position: [text(row.n)] })),
  }
}
