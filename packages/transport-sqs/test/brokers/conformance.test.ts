import { afterAll, beforeAll, describe, it } from '@jest/globals'
import { registerSuite, transportConformance } from '@litebus/conformance'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import type { TestQueues } from '../../../../integration-tests/support/services/index.ts'
import { openSqsFixture, sqsProfile } from '../support/sqs-fixture.ts'

await describeWithServices('the SQS transport', ['sqs'], ({ sqs }) => {
  let space: TestQueues

  beforeAll(async () => {
    space = await sqs.createQueues()
  })
  afterAll(async () => {
    await space[Symbol.asyncDispose]()
  })

  for (const kind of ['standard', 'fifo'] as const) {
    registerSuite(
      transportConformance({
        adapter: `SQS, ${kind} queue`,
        profile: sqsProfile(kind),
        open: (scope) => openSqsFixture(scope, space, kind),
      }),
      { describe, it },
    )
  }
})
