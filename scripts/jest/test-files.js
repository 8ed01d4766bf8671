/* The test files that the suites of `suites.js` treat specially. A new file needs no entry. */
export const serviceTiers = ['integration', 'extended', 'brokers', 'faults', 'packaging', 'long']

const across = (tier, ...files) => files.map((file) => `integration-tests/test/${tier}/${file}.test.ts`)
const of = (name, ...files) => files.map((file) => `packages/${name}/test/${file}.test.ts`)

/**
 * What `pnpm test` runs on PostgreSQL: the proof of each guarantee in the README.
 * Prefer quick files, because this is the first command that a newcomer runs. Do not list a test of unawaited writes: it has to
 * queue one statement behind another on the application's own client, for which `pg` prints a deprecation warning.
 */
export const guarantees = [
  ...across(
    'integration',
    'libraries/transactions',
    'end-to-end/{bus,outbox-to-inbox}',
    'workflows/reference',
    'model/services',
  ),
  ...of('storage-postgres', 'integration/gone-owners'),
]

/** The unit tests that `pnpm test` leaves to the gate. */
export const slowUnit = [
  // They test the repository, the scripts and the conformance kit rather than the product.
  'integration-tests/test/unit/{repository,scripts}/**',
  'packages/*/test/broken-*',
  'packages/conformance/**',
  // Each file loads large libraries.
  '{packages/nestjs,library-tests}/**',
  // They take seconds each.
  ...across('unit', 'contracts/gate', 'end-to-end/fake-timers', 'payloads/{generated-values,round-trip}'),
  ...of('*', 'conformance'),
  ...of('bus', '{kept-deliveries,partitions,schedules,second-database}'),
  ...of('cli', '{closed-pipe,git-install}'),
  ...of('consumer', 'consumer-faults'),
  ...of('host', 'run'),
  ...of('inbox', 'deployments'),
  ...of('ingress', 'fuzz'),
  ...of('processing', 'shared-polling'),
  ...of('redrive', 'rate'),
]

export const gate = []
export const withAllValues = []
export const onlyInFull = []

/** These run on PostgreSQL 15, 18 or 19. All others run on 18. */
export const onPostgresVersions = [
  'packages/storage-postgres/test/{integration,extended}/**',
  ...across('integration', 'operations/{redrive,search}-cost'),
]
