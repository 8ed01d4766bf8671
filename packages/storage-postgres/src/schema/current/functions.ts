import type { AxisNames, Names } from '../names.ts'
import { appendFunction, appendNewFunction, appendWaitingFunction } from './append.ts'
import { appendOneFunctions } from './append-one.ts'
import { sleepFunction } from './append-wake.ts'
import { checkServerFunction } from './check-server.ts'
import { groupLimitFunctions } from './group-limits.ts'
import { leaseLanesFunction } from './lease-lanes.ts'
import { leaseReadyFunction } from './lease-ready.ts'
import { leaseSharesFunction } from './lease-shares.ts'
import { leaseSuspectFunction } from './lease-suspect.ts'
import {
  completeFunction,
  releaseFunction,
  renewFunction,
  settleFailedFunction,
  settleSucceededFunction,
} from './settle.ts'
import { sweepFunction } from './sweep.ts'

/** Creates or replaces every function of one axis. A replaced function keeps its privileges. */
export function currentFunctions(names: Names, axis: AxisNames): readonly string[] {
  return [
    appendFunction(names, axis),
    ...appendOneFunctions(names, axis),
    appendWaitingFunction(axis),
    appendNewFunction(names, axis),
    sleepFunction(names, axis),
    checkServerFunction(axis),
    leaseReadyFunction(axis),
    leaseLanesFunction(names, axis),
    leaseSharesFunction(names, axis),
    leaseSuspectFunction(axis),
    ...groupLimitFunctions(names, axis),
    sweepFunction(names, axis),
    settleSucceededFunction(axis),
    completeFunction(axis),
    settleFailedFunction(axis),
    releaseFunction(axis),
    renewFunction(axis),
  ]
}
