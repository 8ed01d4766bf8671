import type {
  ControlChange,
  ControlLog,
  DesiredProcessorState,
  LimitChange,
  LimitOverride,
  Listed,
  ListRange,
} from '@litebus/core/adapter'
import {
  coalesce,
  completeControlLog,
  controlRetentionMs,
  pauseOf,
  pausedContractsOf,
} from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import type { PartitionWatch } from '../partition/watch.ts'
import type { Names } from '../sql/names.ts'
import type { Row } from '../sql/statement.ts'
import { olderThan, milliseconds } from '../sql/time-sql.ts'

/**
 * A table that logs either pauses and resumes, or changes of limits. For each group, the latest row is the
 * setting that is in effect.
 */
interface Log<T> {
  readonly table: string
  /** The column with what was set. */
  readonly value: string
  /** Whether it has the column `publishing`. */
  readonly hasPublishing?: true
  readonly decode: (row: Row) => T
}

/** Creates the log of pauses, resumes and changes of limits. `migrated` rejects while the schema is not up to date. */
export function createControlLog(
  database: Database,
  names: Names,
  migrated: () => Promise<void>,
  watch: PartitionWatch,
): ControlLog {
  const states: Log<ControlChange> = {
    table: names.control,
    value: 'state',
    hasPublishing: true,
    decode: stateChangeOf,
  }
  const limits: Log<LimitChange> = { table: names.limitChange, value: 'override', decode: limitChangeOf }

  /**
   * Adds a change to a log, and deletes the group's changes that are past their retention. `expression` is the
   * SQL for the new setting. In that SQL, `$1` is the name of the group, and `$2` is `argument`.
   */
  const append = async (
    { table, value }: Log<unknown>,
    {
      group = '',
      actor,
      reason,
      publishing,
    }: Pick<ControlChange, 'group' | 'actor' | 'reason' | 'publishing'>,
    expression: string,
    argument: string,
  ): Promise<void> => {
    await migrated()
    const [column, parameter, more] =
      publishing === undefined ? ['', '', []] : [', publishing', ', $6::text', [publishing]]
    // The row with the highest id is the one in effect, so ids must follow commit order. The advisory lock
    // ensures that by serializing the writers. The id is `max(id) + 1` and not from a sequence, because a
    // sequence can be behind its table after the data was moved to another server.
    await database.transaction('record a pause, resume or limit', async (run) => {
      await watch.along(run)('select pg_advisory_xact_lock(hashtextextended($1::text, 0))::text', [table])
      await run(
        `with replaced as (delete from ${table} c where c.group_name = $1::text and ${olderThan('c.at', '$5')})
        insert into ${table} (id, group_name, ${value}, actor, reason${column})
        select coalesce(max(id), 0) + 1, $1::text, ${expression}, $3::text, $4::text${parameter} from ${table}`,
        [group, argument, actor, reason, controlRetentionMs, ...more],
      )
    })
  }
  const doing = 'read the pauses and limits'
  const history = async <T>(log: Log<T>, { limit, after }: ListRange): Promise<Listed<T>[]> => {
    await migrated()
    const rows = await database.read(
      doing,
      `select ${columnsOf(log)} from ${log.table} c where $1::bigint is null or c.id < $1::bigint
      order by c.id desc limit $2::integer`,
      [after?.[0] ?? null, limit],
    )
    return rows.map((row) => ({ item: log.decode(row), position: [String(row[0])] }))
  }
  const readCurrent = async (): Promise<{ pauses: ControlChange[]; limits: LimitChange[] }> => {
    await migrated()
    const rows = await database.poll(
      doing,
      `${latestOf(states, "c.state <> 'running'")} union all ${latestOf(limits, 'c.override is not null')}`,
      [],
    )
    const changesOf = <T>({ value, decode }: Log<T>): T[] =>
      rows.filter((row) => row.at(-1) === value).map(decode)
    return { pauses: changesOf(states), limits: changesOf(limits) }
  }
  // Every processor polls for the current pauses and limits. Concurrent calls share one statement.
  const poll = coalesce(readCurrent)
  const patched = `nullif(jsonb_strip_nulls(coalesce(
    (select l.override from ${limits.table} l where l.group_name = $1::text order by l.id desc limit 1), '{}'
  ) || $2::text::jsonb), '{}')`
  return {
    ...completeControlLog({
      record: (change) => append(states, change, '$2::text', change.state),
      pauses: async () => (await readCurrent()).pauses,
      history: (range) => history(states, range),
    }),
    desiredState: async (group) => pauseOf((await poll()).pauses, group)?.state ?? 'running',
    pausedContracts: async (axis) => pausedContractsOf((await poll()).pauses, axis),
    desiredLimits: async (group) => (await poll()).limits.find((change) => change.group === group)?.override,
    limits: {
      record: (change, patch) => append(limits, change, patched, JSON.stringify(patch)),
      current: async () => (await readCurrent()).limits,
      history: (range) => history(limits, range),
    },
  }
}

function columnsOf({ value, hasPublishing }: Log<unknown>): string {
  return `c.id::text, ${milliseconds('c.at')}, c.group_name, c.${value}::text, c.actor, c.reason,
    ${hasPublishing ? 'c.publishing' : 'null::text'}`
}

/**
 * Returns SQL that selects the latest change of each group, if that change satisfies the condition
 * `isInEffect`. Every processor runs this query periodically, so the query jumps through the index from one
 * group to the next instead of reading the whole log.
 */
function latestOf(log: Log<unknown>, isInEffect: string): string {
  const last = (condition: string): string =>
    `(select * from ${log.table} l where ${condition} order by l.group_name desc, l.id desc limit 1)`
  return `(with recursive c as (${last('true')} union all select n.* from c, lateral ${last('l.group_name < c.group_name')} n)
    select ${columnsOf(log)}, '${log.value}'::text as kind from c where ${isInEffect} order by c.id)`
}

function limitChangeOf([, at, group, override, actor, reason]: Row): LimitChange {
  return {
    group: String(group),
    ...(override == null ? {} : { override: JSON.parse(override) as LimitOverride }),
    actor: String(actor),
    reason: String(reason),
    at: new Date(Number(at)),
  }
}

function stateChangeOf([, at, group, state, actor, reason, publishing]: Row): ControlChange {
  return {
    ...(group === '' ? {} : { group: String(group) }),
    state: state as DesiredProcessorState,
    ...((publishing === 'continue' || publishing === 'pause') && { publishing }),
    actor: String(actor),
    reason: String(reason),
    at: new Date(Number(at)),
  }
}
