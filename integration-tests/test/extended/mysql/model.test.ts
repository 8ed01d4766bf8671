import { testHistories } from '../../../support/model/generated-histories.ts'
import { scenarios } from '../../../support/model/scenarios/index.ts'
import { mysqlStore, testScenarios } from '../../../support/model/suites.ts'
import { describeMysql } from '../../../support/services/mysql/describe-mysql.ts'

await describeMysql('the model', (server) => {
  const store = mysqlStore(server)
  testHistories(store)
  testScenarios(store, Object.values(scenarios).flat())
})
