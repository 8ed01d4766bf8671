import { bindSuite, type BoundSuite, type SuiteBinding } from '../frame/suite.ts'
import { administrationCases } from './cases/administration.ts'
import { administrationInputCases } from './cases/administration-input.ts'
import { appendCases } from './cases/append.ts'
import { blockedAgeCases } from './cases/blocked-age.ts'
import { byteLimitCases } from './cases/byte-limit.ts'
import { callersTransactionCases } from './cases/callers-transaction.ts'
import { checkerCases } from './cases/checker.ts'
import { clockSkewCases } from './cases/clock-skew.ts'
import { completionCases } from './cases/completion.ts'
import { deadLetterSearchCases } from './cases/dead-letter-search.ts'
import { dedupCases } from './cases/dedup.ts'
import { exactTextCases } from './cases/exact-texts.ts'
import { fairTenantCases } from './cases/fair-tenants.ts'
import { fencingCases } from './cases/fencing.ts'
import { goingOnCases } from './cases/going-on.ts'
import { groupLimitCases } from './cases/group-limits.ts'
import { groupCases } from './cases/groups.ts'
import { lateDuplicateCases } from './cases/late-duplicates.ts'
import { leaseCases } from './cases/lease.ts'
import { keyTurnCases } from './cases/key-turns.ts'
import { lineCases } from './cases/line.ts'
import { priorityCases } from './cases/priorities.ts'
import { tenantLimitCases } from './cases/tenant-limits.ts'
import { orderingCases } from './cases/ordering.ts'
import { renewalCases } from './cases/renewal.ts'
import { settleCases } from './cases/settle.ts'
import { suspectCases } from './cases/suspects.ts'
import { unawaitedWriteCases } from './cases/unawaited-writes.ts'
import { workSignalCases } from './cases/work-signal.ts'
import type { StoreCapabilities, StoreFixture, StoreSuiteOptions } from './store-fixture.ts'

/** Options for running the suite against a store. */
export type StoreBinding = SuiteBinding<StoreFixture, StoreCapabilities>

/** Binds the suite of message stores: what every store of LiteBus promises, case by case. */
export function storeConformance(binding: StoreBinding, options: StoreSuiteOptions = {}): BoundSuite {
  const cases = [
    ...appendCases,
    ...dedupCases,
    ...exactTextCases,
    ...leaseCases(options),
    ...byteLimitCases,
    ...groupCases,
    ...groupLimitCases,
    ...priorityCases,
    ...tenantLimitCases,
    ...fairTenantCases,
    ...fencingCases,
    ...renewalCases,
    ...suspectCases,
    ...orderingCases,
    ...keyTurnCases,
    ...lineCases,
    ...settleCases,
    ...completionCases,
    ...callersTransactionCases,
    ...lateDuplicateCases,
    ...unawaitedWriteCases,
    ...administrationCases,
    ...administrationInputCases,
    ...deadLetterSearchCases,
    ...blockedAgeCases,
    ...goingOnCases,
    ...workSignalCases,
    ...clockSkewCases,
    ...checkerCases(options),
  ]
  return bindSuite('store', cases, binding)
}
