import { bindSuite, type BoundSuite, type SuiteBinding } from '../frame/suite.ts'
import { messageCases } from './message-cases.ts'
import type { OperationsFixture } from './operations-fixture.ts'
import { recoveryCases } from './recovery-cases.ts'
import { replayCases } from './replay-cases.ts'
import { serviceCases } from './service-cases.ts'
import { workCases } from './work-cases.ts'

/** Options for running the suite against a storage.  */
export type OperationsBinding = SuiteBinding<OperationsFixture, object>

/** Binds the suite of the `operations` and `control` members of a storage. */
export function operationsConformance(binding: OperationsBinding): BoundSuite {
  return bindSuite(
    'operations',
    [...messageCases, ...serviceCases, ...workCases, ...replayCases, ...recoveryCases],
    binding,
  )
}
