/* One process of the simulation: a real ingress or consumer, in front of a store that can fail. */
import { createConsumer } from '@litebus/consumer'
import {
  defineContract,
  defineHandler,
  postpone,
  silentLogger,
  StoreUnavailableError,
  type Inbox,
  type InboxReceipt,
  type Transport,
  type WriteItem,
} from '@litebus/core'
import type { Delivery } from '@litebus/core/adapter'
import { createIngress, type Ingress } from '@litebus/ingress'
import { source, type Broker, type BrokerSetup } from './broker.ts'
import type { History } from './history.ts'
import { simulatedNetwork, type Network } from './network.ts'

interface Event {
  readonly key: string
  readonly number: number
}

type StoreState =
  | 'up'
  | 'slow'
  | 'down'
  /** Calls wait, and take effect when the state changes. */
  | 'hangs'
  /** Calls take effect, and then fail. */
  | 'losesAnswers'
  /** Calls for the key `a` fail with an error that is no outage, so that their deliveries are requeued. */
  | 'refuses'

export interface Instance {
  readonly network: Network
  setStore(state: StoreState): void
  setPaused(isPaused: boolean): void
  stop(options: { readonly budgetMs: number }): Promise<void>
  crash(): void
}

interface InstanceSetup extends BrokerSetup {
  readonly history: History
  readonly broker: Broker
  /** Whether it knows version 2 of the contract. */
  readonly isDeployed: boolean
  readonly slots: number | undefined
  /** Sees each delivery, and returns what the receiver gets. */
  readonly watch: (delivery: Delivery) => Delivery
  readonly onWrite: (network: Network, events: readonly Event[]) => void
  readonly onEffect: (event: Event) => void
}

const versions = [1, 2].map((version) => defineContract<number>({ name: 'changed', version }))

export function startInstance(setup: InstanceSetup): Instance {
  const { history, clock, random, onEffect } = setup
  const network = simulatedNetwork(clock)
  const connected = setup.broker.connect(network)
  const transport: Transport = {
    ...connected,
    consumer: {
      subscribe: (request, onDelivery) =>
        connected.consumer.subscribe(request, (delivery) => {
          onDelivery(setup.watch(delivery))
        }),
    },
  }
  const contracts = setup.isDeployed ? versions : versions.slice(0, 1)
  let store: StoreState = 'up'
  let changed = Promise.withResolvers<undefined>()
  let isDead = false

  const write = async (events: readonly Event[]): Promise<void> => {
    if (events.length > 0) setup.onWrite(network, events)
    await new Promise<void>((resolve) => clock.schedule(store === 'slow' ? 400 : 1, resolve))
    while (store === 'hangs') await changed.promise
    if (isDead || store === 'down') throw new StoreUnavailableError('the store is down')
    if (store === 'refuses' && events.some(({ key }) => key === 'a')) throw new Error('the store refuses')
    for (const event of events) onEffect(event)
    if (store === 'losesAnswers') throw new StoreUnavailableError('the answer is lost')
  }
  const acceptBatch = async (items: readonly Omit<WriteItem, 'contract'>[]): Promise<InboxReceipt[]> => {
    await write(
      items.map(({ message, options }) => ({ key: options?.orderingKey, number: message }) as Event),
    )
    return items.map(() => ({ outcome: 'accepted' }) as InboxReceipt)
  }
  const inbox: Inbox<never> = {
    acceptBatch,
    accept: async (_contract, message, options = {}) =>
      (await acceptBatch([{ message, options }]))[0] as InboxReceipt,
  }
  const handle = (number: number, { orderingKey: key = '' }: { readonly orderingKey?: string | undefined }) =>
    write([{ key, number }]).then(
      () => undefined,
      (error: unknown) => {
        if (store === 'refuses') return postpone({ afterMs: 1000 })
        throw error
      },
    )

  const common = { transport, source, logger: silentLogger, holdLimitMs: history.holdLimitMs, clock, random }
  const { slots } = setup
  const isQuorum = history.broker.startsWith('quorum')
  const receiver =
    history.receiver === 'ingress'
      ? createIngress({
          ...common,
          allowLossyDiscards: true,
          inbox,
          contracts,
          probe: () => write([]),
          requireStableIdentity: false,
          ...(slots !== undefined && { maxInFlightMessages: slots }),
          handOverMs: 10_000,
        })
      : createConsumer({
          ...common,
          handlers: contracts.map((contract) => defineHandler({ contract, handle })),
          ...(slots !== undefined && { concurrency: slots, prefetch: slots + history.ahead }),
          maxDeliveries: isQuorum ? history.maxDeliveries : 1_000_000,
          retry: {
            mode: 'inline',
            maxAttempts: 1000,
            retryableCategories: ['DEPENDENCY', 'TIMEOUT', 'UNKNOWN'],
            ...(!isQuorum && { deadLetterDestination: 'dead' }),
          },
        })
  // A start fails if its stop or a fault of the network interrupts it. A supervisor would then try again.
  let isStopped = false
  const start = (): void => {
    if (!isStopped) receiver.start().catch(() => clock.schedule(1000, start))
  }
  start()

  const stop = async (options: { readonly budgetMs: number }): Promise<void> => {
    isStopped = true
    await receiver.stop(options)
    await transport.close()
    isDead = true
    network.unplug()
  }
  return {
    network,
    stop,
    setStore(state) {
      store = state
      changed.resolve(undefined)
      changed = Promise.withResolvers()
    },
    setPaused(isPaused) {
      if (history.receiver === 'ingress') (receiver as Ingress)[isPaused ? 'pause' : 'resume']()
    },
    crash() {
      isDead = true
      network.unplug()
      void stop({ budgetMs: 0 })
    },
  }
}
