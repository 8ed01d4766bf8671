import { grantLike } from './grants.ts'
import type { AxisNames, Names } from './names.ts'
import { appendFunction, appendNewFunction, appendWaitingFunction } from './v1/append.ts'
import { appendOneFunctions } from './v1/append-one.ts'
import { sleepFunction } from './v1/append-wake.ts'
import { leaseLanesFunction } from './v1/lease-lanes.ts'
import { leaseReadyFunction } from './v1/lease-ready.ts'
import { leaseSuspectFunction } from './v1/lease-suspect.ts'
import { releaseFunction, renewFunction, settleFailedFunction, settleSucceededFunction } from './v1/settle.ts'
import { sweepFunction } from './v1/sweep.ts'
import { axisTables, sharedTables } from './v1/tables.ts'
import * as v2 from './v2/index.ts'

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
  /** The statements for an installation. */
  readonly statements: (names: Names) => readonly string[]
}

/** All steps, oldest first. */
export const migrations: readonly Migration[] = [
  {
    version: 1,
    name: 'tables and functions of inbox and outbox',
    relations:
      '(inbox|outbox)_(message|queue|done|dead|lane|sequence|generation|sought)|sleeper|migration|dedup|dedup_generation',
    functions:
      '(inbox|outbox)_(append|append_one|append_one_new|append_one_full|append_new|append_waiting|sleep|lease_ready|lease_lanes|lease_suspect|sweep|settle_succeeded|settle_failed|release|renew)',
    statements: (names) => [
      ...sharedTables(names),
      ...[names.inbox, names.outbox].flatMap((axis) => [...axisTables(axis), ...axisFunctions(names, axis)]),
    ],
  },
  {
    version: 2,
    name: 'lost leases, owners that are gone, texts of errors, and what redrives did',
    relations: 'owner|redrive',
    functions: '(inbox|outbox)_check_server',
    statements: (names) => [
      ...v2.migrationColumns(names),
      ...v2.ownerTable(names),
      grantLike(names.sleeper, names.owner),
      ...v2.redriveTable(names),
      ...[names.inbox, names.outbox].flatMap((axis) => [
        ...v2.lossColumns(axis),
        v2.sweepFunction(names, axis),
        v2.leaseReadyFunction(axis),
        v2.leaseLanesFunction(names, axis),
        v2.leaseSuspectFunction(axis),
        ...v2.replaceSettleFailed(axis),
        v2.renewFunction(names, axis),
        ...v2.checkServerFunction(axis),
      ]),
    ],
  },
]

/** The version that this package works with. */
export const expectedVersion: number = migrations.at(-1)?.version ?? 0

function axisFunctions(names: Names, axis: AxisNames): readonly string[] {
  return [
    appendFunction(names, axis),
    ...appendOneFunctions(names, axis),
    appendWaitingFunction(axis),
    appendNewFunction(names, axis),
    sleepFunction(names, axis),
    leaseReadyFunction(axis),
    leaseLanesFunction(axis),
    leaseSuspectFunction(axis),
    sweepFunction(axis),
    settleSucceededFunction(axis),
    settleFailedFunction(axis),
    releaseFunction(axis),
    renewFunction(axis),
  ]
}
