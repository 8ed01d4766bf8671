import { planBus } from './assembly.ts'
import type { BusOptions } from './plan/bus-options.ts'
import type { LiteBus, MessageBus } from './bus-types.ts'
import { guardBus } from './features/workflows/check/guard-bus.ts'
import { createLifecycle, type Lifecycle } from './lifecycle/lifecycle.ts'
import { withRunOnce } from './lifecycle/run-once.ts'

/**
 * Creates the bus of a service that handles messages, sends them, or both. The bus combines the inbox, the
 * outbox and the ingress, and starts and stops them together. Without a transport, messages go to the
 * service's own handlers.
 *
 * @throws OptionsError naming every fault.
 *
 * @example
 * ```ts
 * import { createBus } from '@litebus/bus'
 * import { defineContract, defineHandler } from '@litebus/core'
 * import { postgresStorage } from '@litebus/storage-postgres'
 *
 * const greet = defineContract<string>({ name: 'greet', version: 1 })
 * const bus = createBus({
 *   service: 'shop',
 *   storage: postgresStorage({ connection: process.env.DATABASE_URL }),
 *   handlers: [defineHandler({ contract: greet, handle: (name) => console.log('hello', name) })],
 * })
 * await bus.start()
 * await bus.send(greet, 'Ann')
 * ```
 */
export function createBus<TTransaction>(given: BusOptions<TTransaction>): MessageBus<TTransaction>
/**
 * No call ever selects this overload. It exists so that `ReturnType<typeof createBus>` stays a type that a
 * fake can implement.
 */
export function createBus<TTransaction>(given: BusOptions<TTransaction>): LiteBus<TTransaction>
export function createBus<TTransaction>(given: BusOptions<TTransaction>): MessageBus<TTransaction> {
  const blueprint = planBus(given)
  const assembly = blueprint.assemble({ findPeers: (partition) => lifecycle.findPeers(partition) })
  const lifecycle: Lifecycle = createLifecycle(assembly)
  return guardBus({ ...withRunOnce(blueprint, lifecycle), ...assembly.api }, assembly.options.sendMiddleware)
}
