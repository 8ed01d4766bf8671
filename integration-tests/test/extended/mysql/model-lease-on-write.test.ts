import { testHistories } from '../../../support/model/generated-histories.ts'
import { scenarios } from '../../../support/model/scenarios/index.ts'
import { mysqlStore, testScenarios } from '../../../support/model/suites.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

await describeWithServices('the model on MySQL with leaseOnWrite', ['mysql'], ({ mysql }) => {
  const store = mysqlStore(mysql, true)
  testHistories(store)
  testScenarios(store, Object.values(scenarios).flat())
})
