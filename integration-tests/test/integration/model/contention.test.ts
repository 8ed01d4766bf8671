import { scenarios } from '../../../support/model/scenarios.ts'
import { describeScenarios } from '../../../support/model/suites.ts'

describeScenarios([...scenarios.contention, ...scenarios.failures])
