import { expect, it } from '@jest/globals'
import { testHistories } from '../../../support/model/generated-histories.ts'
import { ruleNames } from '../../../support/model/model.ts'
import { scenarios } from '../../../support/model/scenarios/index.ts'
import { describePostgres } from '../../../support/model/suites.ts'

describePostgres('postgres', ['a', 'b'], testHistories)

it('each rule has a scenario in which it must judge a case', () => {
  const judged = Object.values(scenarios)
    .flat()
    .flatMap(({ judges }) => judges)
  expect(ruleNames.filter((rule) => !judged.includes(rule))).toEqual([])
})
