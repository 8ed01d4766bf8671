import type { MessageStore, InboxStore } from '@litebus/core'
import {
  SuspectGate,
  type Axis,
  type ControlLog,
  type DedupStore,
  type InstanceRegistry,
  type OperationsStore,
  type ServiceProfile,
  type SubscriptionStore,
  type TimerStore,
} from '@litebus/core/adapter'
import { unplacedMessages } from '@litebus/core/internal'
import { announceFailure } from './announce-failure.ts'
import { AxisState } from './axis-state.ts'
import { createMemoryChores } from './chores.ts'
import { createMemoryControl } from './control-log.ts'
import { createMemoryDedup, DedupState } from './dedup.ts'
import { storeInTurn, timersInTurn } from './in-turn.ts'
import { createMemoryInstances } from './instances.ts'
import { createMemoryJobs } from './jobs.ts'
import { createMemoryLimits } from './limit-store.ts'
import { createMemoryStore } from './memory-store.ts'
import { createMemoryOperations } from './operations-store.ts'
import { resolveMemoryOptions, type MemoryStorageOptions } from './options.ts'
import { createMemoryOutput } from './output.ts'
import { createMemoryPartition, type PartitionState } from './partition.ts'
import { createMemoryReplays } from './replays.ts'
import { createMemorySagas } from './sagas.ts'
import { cascadeEnd } from './step-cascades.ts'
import { createMemoryRerunCopies } from './reruns.ts'
import { createMemorySteps } from './steps.ts'
import { createMemorySubscriptions } from './subscriptions.ts'
import { createMemoryTimers, type MemoryTimers } from './timers.ts'
import { Transactions, type MemoryTransaction } from './transaction.ts'
import { MemoryWorkSignal } from './work-signal.ts'
import { createMemoryWork } from './work-store.ts'

/** Inbox and outbox in memory, with the transactions that both take part in. */
export interface MemoryStorage extends AsyncDisposable {
  /** Store of the inbox. */
  readonly inbox: InboxStore<MemoryTransaction>
  /** Store of the outbox. */
  readonly outbox: MessageStore<MemoryTransaction>
  /** Deduplication for consumers without an inbox. */
  readonly dedup: DedupStore<MemoryTransaction>
  /** The buses that use this storage. */
  readonly instances: InstanceRegistry
  /** The pauses of handler groups. */
  readonly control: ControlLog
  /** The queries of `@litebus/operations`. */
  readonly operations: OperationsStore
  /** The contracts that each handler group gets. */
  readonly subscriptions: SubscriptionStore
  /** The storage of a named service. The first service gets this one, and each other service one of its own. */
  forService(profile: Pick<ServiceProfile, 'service'>): MemoryStorage
  /** Timers and schedules of the inbox. */
  readonly timers: TimerStore<MemoryTransaction>
  /** Opens a transaction that the caller ends. */
  begin(): MemoryTransaction
  /** Runs `work` in a transaction: committed when it resolves, rolled back when it throws. */
  transaction<T>(work: (transaction: MemoryTransaction) => Promise<T>): Promise<T>
  /**
   * Runs `work` inside a transaction of `transaction()` or of a handler, and undoes only its writes if it throws. Returns
   * undefined, and runs nothing, for a transaction that it does not know.
   */
  savepoint<T>(transaction: MemoryTransaction, work: () => Promise<T>): Promise<T> | undefined
  /** A second storage on the same data, with its own suspect gate; simulates another process. */
  another(): MemoryStorage
}

/**
 * Builds the reference storage: it defines the semantics of every store operation, in one process and without
 * durability.
 *
 * @throws OptionsError that names every fault of the options.
 */
export function memoryStorage(options: MemoryStorageOptions = {}): MemoryStorage {
  const resolved = resolveMemoryOptions(options)
  const axes = {
    inbox: {
      state: new AxisState('inbox'),
      signal: new MemoryWorkSignal(),
      chores: createMemoryChores(resolved.clock),
    },
    outbox: {
      state: new AxisState('outbox'),
      signal: new MemoryWorkSignal(),
      chores: createMemoryChores(resolved.clock),
    },
  }
  const transactions = new Transactions((pending) => {
    for (const { state, row } of pending) state.insert(row)
    for (const axis of new Set(pending.map(({ state }) => state.axis))) axes[axis].signal.raise()
  })
  const keys = new DedupState()
  const instances = createMemoryInstances(resolved.clock)
  const { subscribersOf, ...subscriptions } = createMemorySubscriptions(resolved.clock)
  const sagas = createMemorySagas(axes.inbox.state, axes.outbox.state, transactions, resolved.clock)
  axes.inbox.state.onSuccess = (row, now) => {
    sagas.report(row, now)
    cascadeEnd(axes.inbox.state, row, now)
  }
  axes.inbox.state.onPurge = (row) => {
    sagas.report(row, resolved.clock.now())
    cascadeEnd(axes.inbox.state, row, resolved.clock.now())
  }
  axes.inbox.state.onDeadLetter = (row, now) => {
    sagas.report(row, now)
    cascadeEnd(axes.inbox.state, row, now)
    announceFailure({ ...axes.inbox, transactions, sagas, subscribersOf }, row, now)
  }
  const services = new Map<string, MemoryStorage>()
  const control = createMemoryControl(resolved.clock)
  const replays = createMemoryReplays({ axes, transactions, subscribersOf, clock: resolved.clock })
  let timers: MemoryTimers | undefined
  let workStore: ReturnType<typeof createMemoryWork> | undefined
  const partitionState: PartitionState = {
    transactions,
    clock: resolved.clock,
    tenants: new Map(),
    rows: () => [
      ...[axes.inbox, axes.outbox].flatMap(({ state }) =>
        [...state.byId.values()].flatMap(({ message }) =>
          message.contractName === unplacedMessages.contract ? [] : message,
        ),
      ),
      ...(timers?.pending() ?? []),
      ...sagas.withBody(),
    ],
  }
  const open = (): MemoryStorage => {
    const partition = createMemoryPartition(partitionState)
    const gate = new SuspectGate({
      patienceMs: resolved.suspectPatienceMs,
      onChange() {
        axes.inbox.signal.raise()
        axes.outbox.signal.raise()
      },
    })
    const store = (axis: Axis): MessageStore<MemoryTransaction> =>
      createMemoryStore({ ...axes[axis], inbox: axes.inbox.state, options: resolved, transactions, gate })
    timers ??= createMemoryTimers(store('inbox'), axes.inbox.state, transactions, resolved.clock)
    const jobs = createMemoryJobs({ ...axes.inbox, options: resolved }, timers.jobs)
    const steps = createMemorySteps({ ...axes.inbox, options: resolved, transactions })
    workStore ??= createMemoryWork({
      workflows: steps.workflows,
      transactions,
      axes,
      timers,
      subscriptions,
      sagas,
      clock: resolved.clock,
      tenants: partitionState.tenants,
    })
    return {
      inbox: {
        ...storeInTurn(partition.guardStore(store('inbox'))),
        ...timers.inbox,
        jobs,
        output: createMemoryOutput(axes.inbox.state),
        limits: createMemoryLimits(axes.inbox.state, resolved.clock),
        rerunCopies: createMemoryRerunCopies(axes.inbox.state),
        steps,
        sagas: sagas.store,
        partition: partition.record,
      },
      outbox: storeInTurn(partition.guardStore(store('outbox'))),
      dedup: createMemoryDedup({ state: keys, transactions, clock: resolved.clock }),
      instances,
      subscriptions,
      timers: timersInTurn(partition.guardTimers(timers)),
      control,
      operations: {
        ...createMemoryOperations({ axes, instances, timers, clock: resolved.clock }),
        work: workStore,
        reruns: workStore.reruns,
        families: workStore.families,
        replays,
      },
      forService({ service }) {
        const storage = services.get(service) ?? (services.size === 0 ? open() : memoryStorage(options))
        services.set(service, storage)
        return storage.another()
      },
      begin: () => transactions.begin(),
      async transaction(work) {
        const transaction = transactions.begin()
        try {
          const result = await transaction.run(work)
          transaction.commit()
          return result
        } finally {
          transaction.rollback()
        }
      },
      savepoint: (transaction, work) =>
        transactions.owns(transaction)
          ? transactions.use(transaction).savepoint(resolved.clock, work)
          : undefined,
      another: open,
      [Symbol.asyncDispose]: () => Promise.resolve(),
    }
  }
  return open()
}
