import type { ServiceInstance } from '@litebus/core/adapter'
import type { HostedPart } from '@litebus/host'
import type { InboxProcessorOptions } from '@litebus/inbox'
import type { InboxProcessorWiring } from '@litebus/inbox/internal'
import type { HandlerGroup } from '../plan/groups.ts'
import type { Task } from './tasks.ts'

/** The options, periodic work and health that a feature adds to a bus. `runtime.ts` lists the features. */
export interface Feature<TTransaction> {
  /** Overrides options of a group's processor. */
  readonly workerOptions?: (group: HandlerGroup<TTransaction>) => Partial<InboxProcessorOptions<TTransaction>>
  /** Adds to the wiring of that processor. */
  readonly workerWiring?: (group: HandlerGroup<TTransaction>) => InboxProcessorWiring
  /** Runs after the migration, and is repeated if it fails. */
  readonly onOpen?: () => Promise<void>
  /** A check that runs before the migration, in `start` and in `prepare`. */
  readonly startCheck?: HostedPart
  /** Its periodic work, which starts after the migration. A test bus runs it only in `drain`. */
  readonly tasks?: readonly Task[]
  /** Its line in the health report. */
  readonly health?: HostedPart
  /** Its last use of the storage at a stop, which must take only a fraction of `budgetMs`. */
  readonly flush?: (budgetMs: number) => Promise<void>
  /** What it adds to the registration of this instance. The `findings` of all features are concatenated. */
  readonly describe?: () => Partial<ServiceInstance>
}
