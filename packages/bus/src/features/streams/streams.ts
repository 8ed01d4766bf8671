import type { Logger } from '@litebus/core'
import type { ServiceInstance } from '@litebus/core/adapter'
import type { Feature } from '../../feature.ts'
import type { BusPlan } from '../../plan.ts'
import { reportStrandedCommands } from './stranded-commands.ts'
import { createTopologyWatch, type TopologyWatch } from './topology-watch.ts'

/** Attaches the watch over the broker's objects. Only a named service with a transport has one. */
export function createStreams<TTransaction>(
  plan: BusPlan<TTransaction>,
  findPeers: () => Promise<readonly ServiceInstance[]>,
  logger: Logger,
): Feature<TTransaction> & { readonly watch?: TopologyWatch } {
  const watch = createTopologyWatch(plan, { findPeers: plan.storage.given.instances && findPeers, logger })
  if (watch === undefined) return reportStrandedCommands(plan, logger)
  return {
    watch,
    flush: (budgetMs) => watch.flush(Math.min(1000, budgetMs / 3)),
    describe: () => ({ findings: watch.findings() }),
  }
}
