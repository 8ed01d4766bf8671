import { expect, it } from '@jest/globals'
import { claims, keysOfClaims } from '../../../support/model/scenarios/claims.ts'
import { describePostgres, describeScenarios, timeoutMs } from '../../../support/model/suites.ts'

describeScenarios(claims)
describePostgres('postgres', ['a'], ({ run }) => {
  it(
    'finds a planted claim that ignores the key',
    async () => {
      const { broken } = await run(keysOfClaims.history, (source) =>
        source.replace('if v_row.lane is not null then', 'if false then'),
      )
      expect(broken).toContainEqual(expect.stringMatching(/^order: /u))
    },
    timeoutMs,
  )
})
