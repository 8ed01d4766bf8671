/*
 * An older or third-party storage lacks optional members. For each such member that the bus uses, this file
 * has either a fallback or the error that says that the member is missing.
 */
import {
  InvalidOperationError,
  type HandlerContext,
  type MessageStore,
  type TransactionalWriteOptions,
} from '@litebus/core'
import type {
  NewTimer,
  SagaStore,
  StepStore,
  ServiceClaim,
  ServiceProfile,
  StreamNotes,
  SubscriptionStore,
  TimerStore,
  WorkflowLifetime,
  WorkflowStore,
} from '@litebus/core/adapter'
import {
  completeAppender,
  completeStore,
  type CompleteAppender,
  type CompleteStore,
} from '@litebus/core/internal'
import type { BusStorage } from './bus-options.ts'

/** A step store with a fallback for each optional method. */
export interface CompleteSteps<TTransaction> extends Required<
  Omit<StepStore<TTransaction>, 'workflows' | 'wake'>
> {
  /** Undefined if the store does not support workflows. Such a store can run only resumable handlers. */
  readonly workflows: StepStore<TTransaction>['workflows']
  /** `lifetime` and `closeSignals` are undefined in a store of release 1.2. */
  readonly lifetime: WorkflowLifetime | undefined
  readonly closeSignals: WorkflowStore['closeSignals']
  readonly open: WorkflowLifetime['open']
  readonly forgetTimerCalls: CompleteStore['forgetTimerCalls']
}

/**
 * The optional methods of a saga store that the bus itself calls. If the storage has no saga store, or the store
 * lacks one of these methods, a fallback does nothing and returns an empty result.
 */
export type SagaQueries<TTransaction> = Required<
  Pick<SagaStore<TTransaction>, 'suspendRole' | 'readPayloads' | 'findKept' | 'listUnkeyed'>
>

/** A timer store whose `set` also accepts a promise of a timer, for a message that is encoded asynchronously. */
export interface CompleteTimers<TTransaction> extends Required<
  Pick<TimerStore<TTransaction>, 'cancel' | 'state' | 'fire' | 'advance' | 'countPending' | 'prune' | 'merge'>
> {
  set(
    timer: NewTimer | Promise<NewTimer>,
    transaction: TTransaction | undefined,
  ): ReturnType<TimerStore<TTransaction>['set']>
  /**
   * Unique and debounced jobs are stored as timers. This method sets such timers without making concurrent
   * transactions wait for each other.
   *
   * If the underlying store has no method `trigger`, this method calls `set` for each timer instead. `set` locks the
   * timer, so other transactions that set the same timer then have to wait.
   */
  trigger(
    timers: readonly (NewTimer | Promise<NewTimer>)[],
    transaction: TTransaction | undefined,
  ): ReturnType<Required<TimerStore>['trigger']>
}

/**
 * The optional features of a storage that no fallback can replace. The bus checks for such a feature before using it.
 */
type Capability =
  | keyof typeof refusals
  | 'migration'
  | 'lentTransactions'
  | 'subscriptionsInTransaction'
  | 'forwarding'
  | 'timerStarts'
  | 'timerCalls'
  | 'timerJobs'
  | 'reruns'
  | 'sagaPayloads'

/**
 * The storage of one service, as the bus uses it. A member is undefined if the storage lacks that feature and
 * no fallback can replace it.
 */
export interface CompleteStorage<TTransaction> {
  /**
   * The original storage object from the adapter (such as `postgresStorage`), without fallbacks. Applications get it
   * as `bus.storage`.
   */
  readonly given: BusStorage<TTransaction>
  readonly supports: Readonly<Record<Capability, boolean>>
  /**
   * `inbox` and `outbox` are the storage's original stores. The writers and processors add their own fallbacks for
   * missing members.
   */
  readonly inbox: MessageStore<TTransaction>
  readonly outbox: MessageStore<TTransaction>
  readonly appender: CompleteAppender<TTransaction>
  readonly steps: CompleteSteps<TTransaction> | undefined
  readonly sagas: SagaQueries<TTransaction>
  readonly subscriptions: Required<Pick<SubscriptionStore, 'read' | 'add' | 'remove'>>
  readonly timers: CompleteTimers<TTransaction> | undefined
  readonly streams: StreamNotes | undefined
  readonly runGroupRetention: MessageStore['runGroupRetention']
  /**
   * An object that identifies the storage when an outage is logged. Components that have the same `resource` log an
   * outage only once between them.
   */
  readonly resource: object
  /** @throws InvalidOperationError for the storage of an ORM. */
  transactions(): Required<Pick<BusStorage<TTransaction>, 'transaction' | 'savepoint'>>
  /**
   * Returns the transaction that a write joins. That is the option `transaction` if it is given. Otherwise it
   * is the transaction of the sending handler, provided that the handler's transaction belongs to this
   * storage.
   */
  transactionOf(options: TransactionalWriteOptions<TTransaction>): TTransaction | undefined
  /** Finds the service's tables, migrates them if asked to, and records that they belong to this service. */
  open(migrate: boolean): Promise<void>
  /** Finds the service's tables, and checks that they are its own. Unlike `open`, this writes nothing. */
  openToRead(): Promise<void>
  schemaName(): string | undefined
  close(): Promise<void>
}

const refusals = {
  subscriptions: 'with subscriptions for service, groups or publishes, found one without',
  timers: 'with timers, found one without',
  timerRules: 'that supports maxWaitMs, unique and recurring timers, found one that does not',
  timerTriggers: 'that supports uniqueKey and overlap, found one that does not',
  jobs: 'with inbox.jobs for defineJob and failureOf, found one without',
  sagas: 'with timers and inbox.sagas, found one without',
}

/** The error text for a capability that is needed and missing. */
export function unsupported(capability: keyof typeof refusals): string {
  return `expected a storage ${refusals[capability]}; use a storage that has this feature`
}

/** The capabilities of a storage. */
export function capabilitiesOf<TTransaction>(storage: BusStorage<TTransaction>): Record<Capability, boolean> {
  const { inbox, timers, subscriptions } = storage
  return {
    migration: storage.schema !== undefined,
    lentTransactions: storage.lendsTransactions !== false,
    subscriptions: subscriptions !== undefined,
    subscriptionsInTransaction: subscriptions?.read !== undefined,
    forwarding: inbox.forward !== undefined,
    timers: timers !== undefined,
    timerRules: timers?.appliesRules === true,
    timerTriggers: timers?.trigger !== undefined,
    timerJobs: timers?.firesJobsAlone === true,
    timerStarts: inbox.startTimers !== undefined,
    timerCalls: inbox.forgetTimerCalls !== undefined,
    jobs: inbox.jobs !== undefined,
    sagaPayloads: inbox.sagas?.listUnkeyed !== undefined && inbox.sagas.readPayloads !== undefined,
    reruns: inbox.rerunCopies !== undefined,
    sagas: inbox.sagas !== undefined && timers !== undefined,
  }
}

/**
 * Adds fallbacks for the members that a storage lacks. If `profile` names a service, the result is based on that
 * service's own storage, as returned by `base.forService`.
 */
export function completeStorage<TTransaction>(
  base: BusStorage<TTransaction>,
  profile?: ServiceProfile,
): CompleteStorage<TTransaction> {
  const given: typeof base & { readonly claim?: ServiceClaim } =
    (profile && base.forService?.(profile)) ?? base
  const { inbox, outbox, subscriptions, timers, schema, claim } = given
  const appender = completeAppender(inbox)
  return {
    given,
    supports: capabilitiesOf(given),
    inbox,
    outbox,
    appender,
    steps: inbox.steps && completeSteps(inbox.steps, completeStore(inbox)),
    sagas: completeSagas(inbox.sagas),
    subscriptions: {
      read: async (transaction) =>
        subscriptions?.read?.(transaction) ?? { subscriptions: (await subscriptions?.list()) ?? [] },
      add: async (rows) => subscriptions?.add(rows),
      remove: async (rows) => subscriptions?.remove(rows),
    },
    timers: timers && completeTimers(timers),
    streams: subscriptions?.streams,
    runGroupRetention: inbox.runGroupRetention?.bind(inbox),
    resource: schema ?? inbox,
    transactions() {
      if (given.transaction === undefined)
        throw new InvalidOperationError(
          'expected a storage that opens transactions, found one for an ORM; open the transaction with the ORM, and pass it to send',
        )
      return {
        transaction: given.transaction.bind(given),
        savepoint: (outer, work) => given.savepoint?.(outer, work),
      }
    },
    transactionOf({ transaction, from }) {
      if (transaction !== undefined) return transaction
      const inherited = (from as Partial<HandlerContext<TTransaction & object>> | undefined)?.transaction
      return inherited && appender.ownsTransaction(inherited) ? inherited : undefined
    },
    async open(migrate) {
      await claim?.locate()
      if (migrate) await schema?.migrate()
      await claim?.record()
    },
    async openToRead() {
      await claim?.locate()
      await claim?.verify?.()
    },
    schemaName: () => given.operations?.schemaName?.(),
    close: async () => given[Symbol.asyncDispose]?.(),
  }
}

function completeSteps<TTransaction>(
  store: StepStore<TTransaction>,
  inbox: CompleteStore<TTransaction>,
): CompleteSteps<TTransaction> {
  const { workflows } = store
  return {
    workflows,
    lifetime: workflows?.lifetime,
    closeSignals: workflows?.closeSignals?.bind(workflows),
    async open(lease, opening) {
      if (workflows?.lifetime !== undefined) return workflows.lifetime.open(lease, opening)
      const steps = await store.read(lease.id)
      const isWorkflow = steps.some(({ writer }) => writer === 'workflow')
      return { steps, isWorkflow, revision: 1, isRepaired: steps.some(({ kind }) => kind === 'correction') }
    },
    read: (id) => store.read(id),
    save: (...given) => store.save(...given),
    saveInTransaction: (...given) => store.saveInTransaction(...given),
    isLost: async (transaction) => store.isLost?.(transaction) ?? false,
    setCurrent: async (lease, step) => store.setCurrent?.(lease, step),
    forgetTimerCalls: (callIds) => inbox.forgetTimerCalls(callIds),
  }
}

function completeSagas<TTransaction>(store: SagaStore<TTransaction> | undefined): SagaQueries<TTransaction> {
  return {
    suspendRole: async (transaction) => store?.suspendRole?.(transaction),
    readPayloads: async (...given) => store?.readPayloads?.(...given) ?? [],
    findKept: async (messageIds) => store?.findKept?.(messageIds) ?? [],
    listUnkeyed: async (...given) => store?.listUnkeyed?.(...given) ?? [],
  }
}

function completeTimers<TTransaction>(store: TimerStore<TTransaction>): CompleteTimers<TTransaction> {
  return {
    async set(timer, transaction) {
      if (!(timer instanceof Promise)) return store.set(timer, transaction)
      // Prevents an unhandled rejection: if the store refuses the transaction, it never awaits the promise `timer`.
      timer.catch(() => undefined)
      return transaction === undefined || store.setWhenReady === undefined
        ? store.set(await timer, transaction)
        : store.setWhenReady(timer, transaction)
    },
    async trigger(timers, transaction) {
      if (store.trigger === undefined) return Promise.all(timers.map((timer) => this.set(timer, transaction)))
      if (timers.every((timer): timer is NewTimer => !(timer instanceof Promise)))
        return store.trigger(timers, transaction)
      const ready = Promise.all(timers.map((timer) => Promise.resolve(timer)))
      ready.catch(() => undefined)
      return store.trigger(ready, transaction)
    },
    merge: async () => store.merge?.() ?? false,
    cancel: (...given) => store.cancel(...given),
    state: () => store.state(),
    fire: (...given) => store.fire(...given),
    advance: (...given) => store.advance(...given),
    countPending: async () => store.countPending?.() ?? new Map(),
    prune: async () => store.prune?.() ?? false,
  }
}
