import { afterAll, beforeAll, describe, it } from '@jest/globals'
import { registerSuite, transportConformance, type TransportBinding } from '@litebus/conformance'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { postgresProfile, preparePostgresFixtures } from '../support/postgres-fixture.ts'

await describeWithServices('the PostgreSQL transport', ['postgres'], ({ postgres }) => {
  const resources = new AsyncDisposableStack()
  let open: Awaited<ReturnType<typeof preparePostgresFixtures>>

  beforeAll(async () => {
    open = await preparePostgresFixtures(resources, resources.use(await postgres.createDatabase()).url)
  })
  afterAll(() => resources.disposeAsync())

  const binding: TransportBinding = {
    adapter: 'postgres',
    profile: postgresProfile(),
    open: (scope) => open(scope),
  }
  registerSuite(transportConformance(binding), { describe, it })

  const stressed = transportConformance({ ...binding, adapter: 'postgres under stress', stress: true })
  const selected = process.env['LITEBUS_LONG'] === '1' ? /./u : /^(?:ordering|reconnect|stress):/u
  registerSuite(
    { ...stressed, cases: stressed.cases.filter(({ title }) => selected.test(title)) },
    { describe, it },
  )
})
