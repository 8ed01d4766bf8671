import { afterAll, beforeAll, describe, it } from '@jest/globals'
import { registerSuite, transportConformance } from '@litebus/conformance'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { postgresProfile, preparePostgresFixtures } from '../support/postgres-fixture.ts'

await describeWithServices('the PostgreSQL transport', ['postgres'], ({ postgres }) => {
  const resources = new AsyncDisposableStack()
  let open: Awaited<ReturnType<typeof preparePostgresFixtures>>

  beforeAll(async () => {
    open = await preparePostgresFixtures(resources, resources.use(await postgres.createDatabase()).url)
  })
  afterAll(() => resources.disposeAsync())

  for (const stress of [false, true]) {
    registerSuite(
      transportConformance({
        adapter: stress ? 'postgres under stress' : 'postgres',
        profile: postgresProfile(),
        open: (scope) => open(scope),
        stress,
      }),
      { describe, it },
    )
  }
})
