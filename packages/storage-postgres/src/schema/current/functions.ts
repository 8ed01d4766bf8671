import type { AxisNames, Names } from '../names.ts'
import { appendFunction, appendNewFunction, appendWaitingFunction } from './append.ts'
import { appendOneFunctions } from './append-one.ts'
import { sleepFunction } from './append-wake.ts'
import { checkServerFunction } from './check-server.ts'
import { fairFrontFunction } from './fair-front.ts'
import { groupLimitFunctions } from './group-limits.ts'
import { restoreGroupFunction } from './group-parts.ts'
import { leaseFunction } from './lease.ts'
import { endLeasesFunction } from './lost-leases.ts'
import { repairFunction } from './repair.ts'
import {
  completeFunction,
  releaseFunction,
  renewFunction,
  settleFailedFunction,
  settleSucceededFunction,
} from './settle.ts'
import { sweepFunction } from './sweep.ts'
import { findTenantsFunction, tenantFrontFunction } from './tenant-front.ts'

/** The functions that version 4 adds for processors. */
export const lineFunctions: readonly string[] = [
  'lease',
  'fair_front',
  'find_tenants',
  'tenant_front',
  'end_leases',
  'sweep_line',
  'repair',
]

/** The functions to which version 4 adds an overload. */
export const appendFunctions: readonly string[] = [
  'append',
  'append_waiting',
  'append_new',
  'append_one',
  'append_one_new',
  'append_one_full',
]

/**
 * Creates or replaces the functions of one axis. A replaced function keeps its privileges. The leasing and appending
 * functions of version 3 stay installed for released packages.
 */
export function currentFunctions(names: Names, axis: AxisNames): readonly string[] {
  return [
    appendFunction(names, axis),
    ...appendOneFunctions(names, axis),
    appendWaitingFunction(axis),
    appendNewFunction(names, axis),
    sleepFunction(names, axis),
    checkServerFunction(axis),
    restoreGroupFunction(axis),
    leaseFunction(names, axis),
    fairFrontFunction(axis),
    findTenantsFunction(axis),
    tenantFrontFunction(axis),
    endLeasesFunction(names, axis),
    repairFunction(axis),
    ...groupLimitFunctions(names, axis),
    sweepFunction(names, axis),
    settleSucceededFunction(axis),
    completeFunction(axis),
    settleFailedFunction(axis),
    releaseFunction(axis),
    renewFunction(axis),
  ]
}
