/* Divides the tiers `unit` and `integration` between `pnpm test` and `.ci/run`. */
import { matchesGlob } from 'node:path'
import { findFiles } from './find-files.ts'

const acrossPackages = 'integration-tests/test/integration'

/**
 * What `pnpm test` runs on PostgreSQL: the proof of each guarantee in the README.
 * Prefer quick files, because this is the first command that a newcomer runs. Do not list a test of unawaited writes: it has to
 * queue one statement behind another on the application's own client, for which `pg` prints a deprecation warning.
 */
export const guaranteeFiles: readonly string[] = [
  // A message is stored if and only if its transaction commits, with `pg` or an ORM.
  `${acrossPackages}/libraries/transactions.test.ts`,
  // It survives the end of the process that has leased it.
  'packages/storage-postgres/test/integration/gone-owners.test.ts',
  // The writes of a transactional handler commit once, and in the order of their key.
  `${acrossPackages}/end-to-end/bus.test.ts`,
  // A workflow ends as its function would.
  `${acrossPackages}/workflows/reference.test.ts`,
  // A delivery is acked after it is stored.
  `${acrossPackages}/end-to-end/outbox-to-inbox.test.ts`,
  // All of this holds under generated crashes, broker outages and deployments, and what fails is kept as a dead letter.
  `${acrossPackages}/model/services.test.ts`,
]

/** The unit tests that `pnpm test` leaves to `.ci/run`. */
const laterUnitFiles = [
  // They test the repository, the scripts and the conformance kit rather than the product.
  'integration-tests/test/unit/{repository,scripts}/**',
  'packages/*/test/broken-*',
  'packages/conformance/**',
  // Each file loads the framework anew.
  'packages/nestjs/**',
  // They take seconds each.
  'integration-tests/test/unit/{contracts/gate,end-to-end/fake-timers,payloads/generated-values,payloads/round-trip}.test.ts',
  'packages/*/test/conformance.test.ts',
  'packages/bus/test/{kept-deliveries,partitions,schedules,second-database}.test.ts',
  'packages/cli/test/{closed-pipe,git-install}.test.ts',
  'packages/{consumer/test/consumer-faults,host/test/run,ingress/test/fuzz,redrive/test/rate}.test.ts',
  'packages/{inbox/test/deployments,processing/test/shared-polling}.test.ts',
]

const inOtherTier = /\/test\/(?:integration|extended|brokers|faults|packaging|long)\//u

/** The files of the tier `unit` for `pnpm test`, and its others. A new file is quick. */
export function unitFiles(): Record<'quick' | 'rest', readonly string[]> {
  const { quick = [], rest = [] } = Object.groupBy(
    findFiles(['{packages/*,integration-tests}/test'], []).filter((file) => !inOtherTier.test(file)),
    (file) => (laterUnitFiles.some((pattern) => matchesGlob(file, pattern)) ? 'rest' : 'quick'),
  )
  return { quick, rest }
}

/** The other files of the tier `integration`, so that a new one needs no entry. */
export function otherIntegrationFiles(): readonly string[] {
  return findFiles(['{packages/*,integration-tests}/test/integration'], guaranteeFiles)
}
