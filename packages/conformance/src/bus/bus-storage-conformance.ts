import { bindSuite, type BoundSuite, type SuiteBinding } from '../frame/suite.ts'
import type { BusStorageCapabilities, BusStorageFixture } from './bus-storage-fixture.ts'
import { choreCases } from './cases/chores.ts'
import { busCompletionCases } from './cases/completion.ts'
import { busExactTextCases } from './cases/exact-texts.ts'
import { groupRetentionCases } from './cases/group-retention.ts'
import { jobKeyCases } from './cases/job-keys.ts'
import { jobCases } from './cases/jobs.ts'
import { limitCases } from './cases/limits.ts'
import { outputCases } from './cases/output.ts'
import { partitionCases } from './cases/partitions.ts'
import { redriveAuditCases } from './cases/redrive-audit.ts'
import { sagaCases } from './cases/sagas.ts'
import { scheduleCases } from './cases/schedules.ts'
import { busServiceCases } from './cases/services.ts'
import { stepCases } from './cases/steps.ts'
import { subscriptionCases } from './cases/subscriptions.ts'
import { timerRuleCases } from './cases/timer-rules.ts'
import { timerTriggerCases } from './cases/timer-triggers.ts'
import { timerCases } from './cases/timers.ts'
import { transactionCases } from './cases/transactions.ts'
import { lifetimeCases } from './cases/workflow-lifetime.ts'
import { peekCases } from './cases/workflow-peek.ts'

/** Options for running the suite against the storage of a bus. */
export type BusStorageBinding = SuiteBinding<BusStorageFixture, BusStorageCapabilities>

/** Binds the suite of bus storages: what a bus relies on beyond {@link storeConformance}. */
export function busStorageConformance(binding: BusStorageBinding): BoundSuite {
  const cases = [
    ...transactionCases,
    ...busCompletionCases,
    ...jobCases,
    ...outputCases,
    ...limitCases,
    ...stepCases,
    ...lifetimeCases,
    ...peekCases,
    ...jobKeyCases,
    ...sagaCases,
    ...busServiceCases,
    ...choreCases,
    ...partitionCases,
    ...subscriptionCases,
    ...groupRetentionCases,
    ...timerCases,
    ...timerRuleCases,
    ...timerTriggerCases,
    ...scheduleCases,
    ...redriveAuditCases,
    ...busExactTextCases,
  ]
  return bindSuite('bus storage', cases, binding)
}
