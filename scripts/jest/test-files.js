/* The test files that the suites of `suites.js` treat specially. `.ci/full` runs every file, so a new one needs no entry. */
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

/** What the gate runs besides the unit tests and its sample of the tier `integration`. */
export const gate = [
  'library-tests/**',
  ...across('integration', 'libraries/late-writes'),
  ...across('extended', 'mysql-versions/mysql', 'mysql/libraries/orders'),
  ...across('brokers', 'end-to-end/outbox-to-inbox'),
  ...across('faults', 'store/dying-workers'),
  ...across('packaging', 'compatibility/{documented-types,result-shapes}'),
  ...of('storage-postgres', 'integration/bus-conformance', 'extended/{conformance,upgrades}'),
]

/** A release runs these with every value. */
export const withAllValues = [
  // The guarantees, as the table in docs/contributing/ci.md lists them.
  ...across('integration', 'workflows/reference'),
  ...across('extended', 'mysql/mixed-databases'),
  ...across('brokers', 'end-to-end/outbox-to-inbox', 'ingress/{dead-letters,policy}'),
  ...across('faults', 'bus/three-services'),
  // MySQL and MariaDB differ in these.
  ...across('extended', 'mysql/libraries/isolation'),
  // A query plan depends on the version of PostgreSQL.
  ...across('integration', 'operations/{redrive,search}-cost'),
  ...of(
    'storage-postgres',
    'integration/{plans,queue-statistics}',
    'extended/{foreign-backlog,job-list-reads,waiting-keys}',
  ),
]

/** What a release runs of the slower tiers, besides the lists above. Only `.ci/full` runs their other files. */
export const release = [
  // The conformance kits and the scenarios of the model.
  'packages/*/test/brokers/conformance.test.ts',
  ...across('extended', 'mysql-versions/*', 'mysql/model', 'store/limit-keys'),
  ...across('extended', 'model/{claims,contention,features,incidents,jobs,limit-use,steps}'),
  // The storages and their libraries.
  ...of('storage-postgres', 'extended/{first-schema,migration-roles}'),
  ...of('storage-mysql', 'extended/{deadlocks,migrations,start}'),
  ...across(
    'extended',
    'mysql/{bus,calls-in-transactions,cli,vanished-duplicate}',
    'mysql/libraries/{handlers,sends,transaction-table}',
  ),
  // The way through a broker.
  ...across(
    'brokers',
    '{consumer,ingress}/*',
    'bus/{drain,encryption,rabbitmq,service-topology,typed-values}',
  ),
  // Killed processes, outages and failovers.
  ...across(
    'faults',
    'conditions/{kafkajs,memory,postgres,rabbitmq,service-bus,sqs}',
    'ingress/dying-processes',
  ),
  ...across('faults', 'bus/{broker-outage,deployment,synchronous-standby}', 'mysql/{failover,services}'),
  // Earlier releases, the tarballs, and the programs of the manual.
  ...across('packaging', 'compatibility/*', 'packages/tarballs', 'console/browser'),
  ...across(
    'packaging',
    'docs/{examples,examples-with-services,kept-deliveries,mysql,options,partitions,sending-from-sql,tutorial}',
  ),
  ...across('brokers', 'examples/quickstart'),
]

/** These run on PostgreSQL 15, 18 or 19. All others run on 18. */
export const onPostgresVersions = [
  'packages/storage-postgres/test/{integration,extended}/**',
  ...across('integration', 'operations/{redrive,search}-cost'),
]
