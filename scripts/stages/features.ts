/* Divides the tier `integration` between `pnpm test` and `.ci/run`. */
import { findFiles } from './find-files.ts'

const acrossPackages = 'integration-tests/test/integration'

/**
 * What `pnpm test` runs on PostgreSQL: a file for each guarantee and feature in the README.
 * Prefer quick files, because this is the first command that a newcomer runs. Do not list a test of unawaited writes: it has to
 * queue one statement behind another on the application's own client, for which `pg` prints a deprecation warning.
 */
export const featureFiles: readonly string[] = [
  // A message is stored if and only if its transaction commits, with `pg` or an ORM.
  `${acrossPackages}/libraries/transactions.test.ts`,
  `${acrossPackages}/libraries/tracking.test.ts`,
  // It survives the end of the process that has leased it.
  'packages/storage-postgres/test/integration/gone-owners.test.ts',
  // The writes of a transactional handler commit once, and in the order of their key.
  `${acrossPackages}/end-to-end/bus.test.ts`,
  // A delivery is acked after it is stored. Events and commands pass between services.
  `${acrossPackages}/end-to-end/outbox-to-inbox.test.ts`,
  'packages/transport-postgres/test/integration/leases.test.ts',
  // A workflow ends as its function would.
  `${acrossPackages}/workflows/reference.test.ts`,
  `${acrossPackages}/workflows/signals.test.ts`,
  // Messages wait through a broker outage or a deployment.
  `${acrossPackages}/model/services.test.ts`,
  `${acrossPackages}/bus/canary.test.ts`,
  // Jobs with results, priorities, limits per tenant, timers, cron and debouncing.
  `${acrossPackages}/bus/jobs.test.ts`,
  `${acrossPackages}/bus/priorities-and-tenants.test.ts`,
  `${acrossPackages}/bus/timer-rules.test.ts`,
  // Sagas.
  'packages/saga/test/integration/instances.test.ts',
  // Versioned contracts, and their check.
  `${acrossPackages}/contracts/guide.test.ts`,
  // Dead letters and repairs.
  `${acrossPackages}/redrive/store.test.ts`,
  `${acrossPackages}/operations/corrections.test.ts`,
  `${acrossPackages}/operations/reruns.test.ts`,
  'packages/cli/test/integration/replay.test.ts',
  // Encryption and erasure.
  `${acrossPackages}/encryption/identity.test.ts`,
  `${acrossPackages}/erasure/erase.test.ts`,
]

/** All other files of the tier, so that a new one needs no entry. */
export function otherIntegrationFiles(): readonly string[] {
  return findFiles(['{packages/*,integration-tests}/test/integration'], featureFiles)
}
