/*
 * A message store from an earlier release or from a third party may lack optional members of `MessageStore`. This
 * file adds fallbacks for them.
 */
import { explainErrorOf } from '../../engine-kit/policies/database-errors.ts'
import type { MessageStore } from '../../ports/message-store.ts'

type AppenderMember =
  'axis' | 'append' | 'appendWhenReady' | 'ownsTransaction' | 'leaseFeatures' | 'supportsEncryption'

/** The part of a store that writers use, with a fallback for each optional member. */
export type CompleteAppender<TTransaction> = Required<Pick<MessageStore<TTransaction>, AppenderMember>>

/**
 * The optional methods that have no fallback. A `CompleteStore` has them only if the store that it wraps has them.
 */
type WithoutFallback = 'completeIn' | 'completeBatchInTransaction' | 'runGroupRetention'

/** The optional nested stores, such as `store.jobs`. Like the methods in `WithoutFallback`, they have no fallback. */
type OptionalPart = 'chores' | 'partition' | 'jobs' | 'steps' | 'rerunCopies' | 'sagas' | 'deadLetters'

/** What a store can do, for callers that must act differently without it. */
interface StoreCapabilities {
  /** `completeIn`: the store can complete a message in the caller's own transaction. */
  readonly openCompletion: boolean
  /** `completeBatchInTransaction`: the store can complete several messages in one transaction. */
  readonly batches: boolean
  /** `runGroupRetention`: handler groups can have their own retention. */
  readonly groupRetention: boolean
  /** The store has its own `forward`, which is atomic. The fallback appends and settles in two separate calls. */
  readonly forwarding: boolean
  /**
   * The store has `startTimers`, which is called before a handler runs for the message of a timer. That method
   * reports which timers were cancelled, and marks the others as started, so that they can no longer be cancelled.
   */
  readonly timerStarts: boolean
  /**
   * The store remembers a handler's calls of `schedule` and `cancel`, so that it can ignore them when a retry repeats
   * them. It also has `forgetTimerCalls`, which deletes those records.
   */
  readonly timerCalls: boolean
}

/** A message store with a fallback for each optional member that can have one. */
export interface CompleteStore<TTransaction = unknown>
  extends
    Required<Omit<MessageStore<TTransaction>, WithoutFallback | OptionalPart>>,
    Pick<MessageStore<TTransaction>, WithoutFallback | OptionalPart> {
  /**
   * The original store, without fallbacks. Use it as the key in maps that hold state per store, because each call
   * of `completeStore` returns a new wrapper. Also pass the original to other packages: given the wrapper, they
   * would mistake its fallbacks for real capabilities of the store.
   */
  readonly given: MessageStore<TTransaction>
  /** The capabilities of the store, as they were when `completeStore` was called. */
  readonly supports: StoreCapabilities
}

/** Adds fallbacks to the part of a store that writers use. Each method calls the store before it awaits anything. */
export function completeAppender<TTransaction>(
  store: Pick<MessageStore<TTransaction>, AppenderMember>,
): CompleteAppender<TTransaction> {
  return {
    axis: store.axis,
    supportsEncryption: store.supportsEncryption === true,
    leaseFeatures: store.leaseFeatures ?? {},
    ownsTransaction: (transaction) => store.ownsTransaction?.(transaction) === true,
    append: (...given) => store.append(...given),
    async appendWhenReady(rows, options) {
      // Avoid an unhandled rejection: a store that refuses the transaction never awaits the rows.
      rows.catch(() => undefined)
      return store.appendWhenReady?.(rows, options) ?? store.append(await rows, options)
    },
  }
}

/**
 * Wraps an inbox or outbox, and adds fallbacks for its optional methods.
 *
 * The wrapper looks up a method on `store` each time that method is called, so replacing a method of `store` later
 * takes effect. Everything else is fixed when the wrapper is created: nested stores such as `jobs`, flags such as
 * `isVolatile`, and the capabilities in `supports`.
 */
export function completeStore<TTransaction>(store: MessageStore<TTransaction>): CompleteStore<TTransaction> {
  const { chores, partition, jobs, steps, rerunCopies, sagas, deadLetters } = store
  const supports: StoreCapabilities = {
    openCompletion: store.completeIn !== undefined,
    batches: store.completeBatchInTransaction !== undefined,
    groupRetention: store.runGroupRetention !== undefined,
    forwarding: store.forward !== undefined,
    timerStarts: store.startTimers !== undefined,
    timerCalls: store.forgetTimerCalls !== undefined,
  }
  const capable = store as Required<MessageStore<TTransaction>>
  return {
    given: store,
    supports,
    isVolatile: store.isVolatile === true,
    ...completeAppender(store),

    explainError: (error) => explainErrorOf(store, error),
    recordedBy: (telemetry) => store.recordedBy?.(telemetry),
    queueStatistics: (...given) => store.queueStatistics?.(...given) ?? store.statusCounts(...given),
    // If the store lacks `checkLeases`, answer false (not known to be held) for every lease. The caller then tries
    // to renew those leases, and learns from the renewal which of them are still held.
    checkLeases: (leases) => store.checkLeases?.(leases) ?? Promise.resolve(leases.map(() => false)),
    countRefundedRuns: (leases, kind) =>
      store.countRefundedRuns?.(leases, kind) ?? Promise.resolve(leases.map(() => 1)),
    startTimers: (timerIds) => store.startTimers?.(timerIds) ?? Promise.resolve([]),
    forgetTimerCalls: (callIds) => store.forgetTimerCalls?.(callIds) ?? Promise.resolve(),
    async forward(lease, messages) {
      if (store.forward !== undefined) return store.forward(lease, messages)
      await store.append(messages)
      return (await store.settle([{ kind: 'succeeded', lease }]))[0] ?? 'leaseLost'
    },

    ...(supports.openCompletion && { completeIn: (...given) => capable.completeIn(...given) }),
    ...(supports.batches && {
      completeBatchInTransaction: (...given) => capable.completeBatchInTransaction(...given),
    }),
    ...(supports.groupRetention && { runGroupRetention: (...given) => capable.runGroupRetention(...given) }),
    ...(chores && { chores }),
    ...(partition && { partition }),
    ...(jobs && { jobs }),
    ...(steps && { steps }),
    ...(rerunCopies && { rerunCopies }),
    ...(sagas && { sagas }),
    ...(deadLetters && { deadLetters }),

    lease: (request) => store.lease(request),
    renew: (leases, leaseMs) => store.renew(leases, leaseMs),
    settle: (...given) => store.settle(...given),
    release: (...given) => store.release(...given),
    completeInTransaction: (...given) => store.completeInTransaction(...given),
    waitForWork: (...given) => store.waitForWork(...given),
    isWorkSignalDegraded: () => store.isWorkSignalDegraded(),
    get: (id) => store.get(id),
    query: (...given) => store.query(...given),
    requeue: (...given) => store.requeue(...given),
    purge: (...given) => store.purge(...given),
    statusCounts: (...given) => store.statusCounts(...given),
    runRetention: (...given) => store.runRetention(...given),
    schemaInfo: () => store.schemaInfo(),
    probe: () => store.probe(),
  }
}
