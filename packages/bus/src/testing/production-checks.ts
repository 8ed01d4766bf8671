import { MessageContractNotRegisteredError, silentLogger, type MessageContract } from '@litebus/core'
import { definedOptions } from '@litebus/core/internal'
import { memoryStorage } from '@litebus/storage-memory'
import { planBus } from '../assembly.ts'
import { createBus } from '../bus.ts'
import type { BusOptions, BusStorage } from '../plan/bus-options.ts'
import type { BusPlan } from '../plan/plan.ts'
import { refuseTopic } from '../send/route.ts'
import type { Outgoing } from '../send/outgoing.ts'

/** Refuses the calls that work only because a test bus has no broker. */
export interface ProductionChecks<TTransaction> {
  checkSend(outgoing: Outgoing<TTransaction>): void
  /** For calls that need the message in the service's own inbox. */
  expectLocal(call: string, contract: MessageContract<unknown>): void
}

/** Checks options by creating the real bus, which is never started. */
export function checkAsInProduction<TTransaction>(
  given: Omit<BusOptions<TTransaction>, 'storage'>,
): ProductionChecks<TTransaction> {
  const plan = (given.transport ?? given.source) === undefined ? undefined : realPlanOf(given)
  const { commands = [], routed = [] } = plan ?? {}
  const expectLocal: ProductionChecks<TTransaction>['expectLocal'] = (call, { name }) => {
    if ([...commands, ...routed].some((remote) => remote.name === name))
      throw new MessageContractNotRegisteredError(
        `expected a contract of this service for ${call}, found ${name}, which goes to the broker; use a local job whose handler sends it`,
      )
  }
  return {
    expectLocal,
    checkSend(outgoing) {
      const { kind, contract } = outgoing
      if (kind === 'schedule' || kind === 'cancel') expectLocal(kind, contract)
      else if ('uniqueKey' in outgoing.options) expectLocal('uniqueKey', contract)
      else if (plan && (kind === 'publish' || commands.some(({ name }) => name === contract.name)))
        refuseTopic(outgoing)
    },
  }
}

function realPlanOf<TTransaction>(given: Omit<BusOptions<TTransaction>, 'storage'>): BusPlan<TTransaction> {
  const storage = memoryStorage() as BusStorage<unknown> as BusStorage<TTransaction>
  const options = definedOptions<BusOptions<TTransaction>>({
    ...given,
    storage,
    logger: silentLogger,
    telemetry: undefined,
  })
  createBus(options)
  return planBus(options).plans[0]
}
