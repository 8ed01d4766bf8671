import { testHistories } from '../../../support/model/generated-histories.ts'
import { describeMemory, describePostgres } from '../../../support/model/suites.ts'

describeMemory(testHistories)
describePostgres('partitions', ['a', 'b'], testHistories)
