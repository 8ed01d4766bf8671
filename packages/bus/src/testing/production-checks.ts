import {
  MessageContractNotRegisteredError,
  silentLogger,
  systemClock,
  type Logger,
  type MessageContract,
} from '@litebus/core'
import { definedOptions } from '@litebus/core/adapter'
import { createLogThrottle } from '@litebus/core/internal'
import { memoryStorage } from '@litebus/storage-memory'
import { planBus } from '../assembly.ts'
import { createBus } from '../bus.ts'
import type { BusOptions, BusStorage } from '../plan/bus-options.ts'
import { refuseTopic } from '../send/route.ts'
import type { Outgoing } from '../send/outgoing.ts'

/** Reports the calls that work only because a test bus has no broker. */
export interface ProductionChecks<TTransaction> {
  checkSend(outgoing: Outgoing<TTransaction>): void
  /** For calls that need the message in the service's own inbox. */
  expectLocal(call: string, contract: MessageContract<unknown>): void
}

/** Checks options by creating the real bus, which is never started. A refusal is a warning, unless `strict`. */
export function checkAsInProduction<TTransaction>(
  given: Omit<BusOptions<TTransaction>, 'storage'>,
  { strict, logger }: { readonly strict: boolean; readonly logger: Logger },
): ProductionChecks<TTransaction> {
  const once = createLogThrottle(systemClock, Number.POSITIVE_INFINITY)
  const check = <T>(work: () => T): T | undefined => {
    try {
      return work()
    } catch (error) {
      if (strict) throw error
      const text = `a real bus refuses this, as does a test bus with strict: ${String(error)}`
      if (once(text) > 0) logger.warn(text)
      return undefined
    }
  }
  const plan = check(() => {
    if ((given.transport ?? given.source) === undefined) return undefined
    const storage = memoryStorage() as BusStorage<unknown> as BusStorage<TTransaction>
    const options = definedOptions<BusOptions<TTransaction>>({
      ...given,
      storage,
      logger: silentLogger,
      telemetry: undefined,
    })
    createBus(options)
    return planBus(options).plans[0]
  })
  const { commands = [], routed = [] } = plan ?? {}
  const expectLocal: ProductionChecks<TTransaction>['expectLocal'] = (call, { name }) => {
    check(() => {
      if ([...commands, ...routed].some((remote) => remote.name === name))
        throw new MessageContractNotRegisteredError(
          `expected a contract of this service for ${call}, found ${name}, which goes to the broker; use a local job whose handler sends it`,
        )
    })
  }
  return {
    expectLocal,
    checkSend(outgoing) {
      const { kind, contract } = outgoing
      if (kind === 'schedule' || kind === 'cancel') expectLocal(kind, contract)
      else if ('uniqueKey' in outgoing.options) expectLocal('uniqueKey', contract)
      else if (plan && (kind === 'publish' || commands.some(({ name }) => name === contract.name)))
        check(() => {
          refuseTopic(outgoing)
        })
    },
  }
}
