import type { Logger } from '@litebus/core'
import type { Finding, ServiceInstance } from '@litebus/core/adapter'
import type { Feature } from '../../background/feature.ts'
import { valuesOf, type BusPlan } from '../../plan/plan.ts'
import { createTopologyWatch, type TopologyWatch } from './topology-watch.ts'

/** Attaches the watch over the broker's objects. Only a named service with a transport has one. */
export function createStreams<TTransaction>(
  plan: BusPlan<TTransaction>,
  findPeers: () => Promise<readonly ServiceInstance[]>,
  logger: Logger,
): Feature<TTransaction> & { readonly watch?: TopologyWatch } {
  const watch = createTopologyWatch(plan, { findPeers, logger })
  if (watch === undefined) return reportStrandedCommands(plan, logger)
  return {
    watch,
    flush: (budgetMs) => watch.flush(Math.min(1000, budgetMs / 3)),
    describe: () => ({ findings: watch.findings() }),
  }
}

/** Reports the commands for other services on a bus without a transport. */
function reportStrandedCommands<TTransaction>(
  { options: { service, transport, sends }, handled, storage }: BusPlan<TTransaction>,
  logger: Logger,
): Feature<TTransaction> {
  if (service === undefined || transport !== undefined) return {}
  const own = valuesOf(handled, 'name')
  const stranded = sends.filter(({ name, receiver = service }) => receiver !== service && !own.includes(name))
  if (stranded.length === 0) return {}
  const { system = 'postgresql' } = storage.given.operations
  const hint =
    system === 'postgresql' ? '; postgresTransport of @litebus/transport-postgres needs no broker' : ''
  const finding: Finding = {
    check: 'queues',
    severity: 'warning',
    problem: `${service} has no transport, so its commands for ${valuesOf(stranded, 'receiver').join(', ')} stay in its own inbox: ${valuesOf(stranded, 'name').join(', ')}.`,
    remedy: `Give these services a transport${hint}. Then send the waiting commands again, and purge them here.`,
  }
  return {
    startCheck: {
      name: 'commands',
      start() {
        logger.warn(finding.problem, { remedy: finding.remedy })
      },
    },
    describe: () => ({ findings: [finding] }),
  }
}
