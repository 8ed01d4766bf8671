import { expect, it } from '@jest/globals'
import { scenarios } from '../../../support/model/scenarios/index.ts'
import { quickTrips } from '../../../support/model/scenarios/trips.ts'
import { describePostgres, describeScenarios, timeoutMs } from '../../../support/model/suites.ts'
import { withPatientParents } from '../../../support/workflows/patient-parents.ts'
import { countSharedCheckpoints } from '../../../support/workflows/shared-checkpoints.ts'

describeScenarios(scenarios.trips)

describePostgres('postgres', ['a'], ({ run }) => {
  it(
    'the rules hold with local wake-ups and shared checkpoints in use',
    async () => {
      using shared = countSharedCheckpoints()
      expect(await withPatientParents(() => run(quickTrips.history))).toMatchObject({
        broken: [],
        judged: expect.arrayContaining(['localWakeUps']),
      })
      expect(shared.count()).toBeGreaterThan(0)
    },
    timeoutMs,
  )
})
