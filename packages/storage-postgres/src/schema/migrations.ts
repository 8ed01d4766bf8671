import { choreTable } from './current/chore-table.ts'
import { stopSampling } from './current/content-statistics.ts'
import { yieldEnqueueName } from './current/enqueue.ts'
import { currentFunctions } from './current/functions.ts'
import { limitChangeTable } from './current/group-limits.ts'
import { actionColumns } from './current/history-tables.ts'
import { partitionTables } from './current/partition.ts'
import { plainReports } from './current/sagas.ts'
import { createFailureIndex } from './current/search-indexes.ts'
import { unblockTimers } from './current/timer-dead-letters.ts'
import { triggerColumns } from './current/timer-tables.ts'
import { replaceTimerChange } from './current/timer-triggers.ts'
import { grantFunctionLike, grantLike } from './grants.ts'
import type { Names } from './names.ts'
import { functionsOfVersion1 } from './released/v1-functions.ts'
import { axisTables, sharedTables } from './released/v1-tables.ts'
import { functionsOfVersion2 } from './released/v2-functions.ts'
import { lossColumns, migrationColumns, ownerTable, redriveTable } from './released/v2-tables.ts'
import { functionsOfVersion3 } from './released/v3-functions.ts'
import {
  addedFunctions,
  controlTable,
  createSearchIndexes,
  dropFormerLeaseFunctions,
  grantAddedFunctions,
  groupColumns,
  instanceTable,
  lockAlteredTables,
  ownerColumns,
  serviceTables,
  sharedGroupTables,
  timerTables,
} from './released/v3-tables.ts'
import { axisOfVersion4 } from './released/v4-axis.ts'
import { sharedOfVersion4 } from './released/v4-shared.ts'

/** One step from a version of the schema to the next. Never edited once released. */
export interface Migration {
  readonly version: number
  readonly name: string
  /**
   * Whether packages of the previous version (2 or later) still work with the schema, so that both can run side by side
   * during a deployment. New columns have defaults or are nullable, and functions keep their arguments and the meaning
   * of their results.
   * @defaultValue false
   */
  readonly isAdditive?: boolean
  /** A regular expression fragment that matches the tables and sequences it creates, without prefix. */
  readonly relations?: string
  /** The same for the functions it creates. */
  readonly functions?: string
  /** A `table.column` that it adds, without prefix. Identifies the version of a schema restored without its rows. */
  readonly marker?: string
  /** The statements for an installation. */
  readonly statements: (names: Names) => readonly string[]
}

/** All steps, oldest first. Only the last, unreleased one may use `current/`. */
export const migrations: readonly Migration[] = [
  {
    version: 1,
    marker: 'outbox_lane.pending_xid',
    name: 'tables and functions of inbox and outbox',
    relations:
      '(inbox|outbox)_(message|queue|done|dead|lane|sequence|generation|sought)|sleeper|migration|dedup|dedup_generation',
    functions:
      '(inbox|outbox)_(append|append_one|append_one_new|append_one_full|append_new|append_waiting|sleep|lease_ready|lease_lanes|lease_suspect|sweep|settle_succeeded|settle_failed|release|renew)',
    statements: (names) => [
      ...sharedTables(names),
      ...[names.inbox, names.outbox].flatMap((axis) => [
        ...axisTables(axis),
        ...functionsOfVersion1(names, axis),
      ]),
    ],
  },
  {
    version: 2,
    marker: 'outbox_queue.losses',
    name: 'lost leases, owners that are gone, texts of errors, and what redrives did',
    relations: 'owner|redrive',
    functions: '(inbox|outbox)_check_server',
    statements: (names) => [
      ...migrationColumns(names),
      ...ownerTable(names),
      grantLike(names.sleeper, names.owner),
      ...redriveTable(names),
      ...[names.inbox, names.outbox].flatMap((axis) => [
        ...lossColumns(axis),
        ...functionsOfVersion2(names, axis),
      ]),
    ],
  },
  {
    version: 3,
    marker: 'owner.server_started_at',
    name: 'services, handler groups, limits and fenced ordering keys',
    isAdditive: true,
    relations: 'timer|schedule|service|subscription|instance|control|group_limit',
    functions: `(inbox|outbox)_(restore_group|${addedFunctions.join('|')})`,
    statements: (names) => [
      lockAlteredTables(names),
      ownerColumns(names),
      ...sharedGroupTables(names),
      grantLike(names.sleeper, names.groupLimit),
      ...[names.inbox, names.outbox].flatMap((axis) => [
        ...groupColumns(names, axis),
        createSearchIndexes(axis),
        ...functionsOfVersion3(names, axis),
        ...dropFormerLeaseFunctions(axis),
        grantAddedFunctions(axis),
      ]),
      instanceTable(names),
      ...controlTable(names),
      ...serviceTables(names),
      ...timerTables(names),
      ...[names.instance, names.control, names.service, names.subscription, names.timer, names.schedule].map(
        (table) => grantLike(names.sleeper, table),
      ),
    ],
  },
  {
    version: 4,
    marker: 'timer.firing_id',
    name: 'the line of ready work, timers and message identity',
    isAdditive: true,
    relations:
      'timer_(firing|call)|saga|saga_job|lineage|stream_note|replay|citus_marker|action|history|history_mark|(inbox|outbox)_(failure|tenant)',
    functions:
      'inbox_announce_failure|saga_(lock|save|report|unkeyed)|citus_(mark|prepare)|timer_(await|change|serialize|start)|(inbox|outbox)_(wake_key|keep_failure|lease|fair_front|find_tenants|tenant_front|end_leases|sweep_line|repair)',
    statements: (names) => [
      ...[names.inbox, names.outbox].flatMap((axis) => axisOfVersion4(names, axis)),
      ...sharedOfVersion4(names),
    ],
  },
  {
    version: 5,
    marker: 'outbox_queue.turn_runs',
    name: 'turns of ordering keys, a bound on identity locks, and reports of all jobs of sagas',
    isAdditive: true,
    relations: 'chore|limit_change|partition|partition_tenant',
    functions:
      '(litebus_)?enqueue|partition_enter|(inbox|outbox)_json_members|saga_(await_job|defer_report)|timer_(forecast|trigger|merge|merge_key|unblock)',
    statements: (names) => [
      ...[names.inbox, names.outbox].flatMap((axis) => [
        `alter table ${axis.queue} add column turn_runs smallint, add column extra_runs integer, add column aborted_runs integer`,
        createFailureIndex(axis),
        // They gain parameters with defaults, so the calls of version 4 reach the new functions.
        `drop function ${axis.fn('lease')}, ${axis.fn('tenant_front')}`,
      ]),
      // Before the indexes of triggers, which it would rebuild.
      ...stopSampling(names),
      ...actionColumns(names),
      ...triggerColumns(names),
      ...currentFunctions(names),
      yieldEnqueueName(names),
      ...replaceTimerChange(names),
      ...unblockTimers(names),
      ...plainReports(names),
      ...limitChangeTable(names),
      `alter table ${names.streamNote} add column actor text, add column reason text`,
      ...choreTable(names),
      ...partitionTables(names),
      ...[names.inbox, names.outbox].map((axis) =>
        grantFunctionLike(
          `${axis.fn('renew')}(bigint[], bigint[], text, double precision)`,
          `${axis.fn('lease')}, ${axis.fn('tenant_front')}`,
        ),
      ),
    ],
  },
]

/** The version that this package works with. */
export const expectedVersion: number = migrations.at(-1)?.version ?? 0
