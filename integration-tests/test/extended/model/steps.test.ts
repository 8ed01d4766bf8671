import { scenarios } from '../../../support/model/scenarios/index.ts'
import { describeScenarios } from '../../../support/model/suites.ts'

describeScenarios(scenarios.trips)
