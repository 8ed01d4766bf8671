/**
 * Internal settings that one LiteBus package passes to another, attached to options, a dispatcher or a result. No
 * public type declares them.
 */
export interface Wiring extends ProcessorWiring {
  /** On the options of an inbox processor: set if the processor belongs to a call of `runOnce`. */
  readonly shortRun?: ShortRun
  /**
   * On the dispatcher of a processor that belongs to a call of `runOnce`: returns true if too little time is left
   * to lease or start the messages of a contract.
   */
  readonly isTooLateFor?: (contractName: string) => boolean
  /**
   * Returns true if the latest read of the paused contracts succeeded. This function is attached to a relay's
   * `control` option, the object that tells the relay what operators have paused.
   */
  readonly readsPauses?: () => boolean
  /**
   * On the options of an ingress: deliveries with these contract versions are stored without being decoded, even if
   * the option `storeEverything` is false.
   */
  readonly storeVersions?: readonly { readonly name: string; readonly version: number }[]
  /**
   * On the options with which a delivery is written to the inbox: the `sagaRequests` that arrived with the
   * delivery.
   */
  readonly sagaRequests?: string | undefined
  /**
   * On a saga's `reject` result: the message would start a saga instance, but its business key is already taken.
   * The resulting dead letter causes no `failureOf` reaction, and does not block its ordering key.
   */
  readonly isRepeatedStart?: true
  /** On a `postpone` result: the error that names the encryption key for which the message waits. */
  readonly keyError?: unknown
  /**
   * On a workflow in NestJS: a call of `bus.send` during a step counts as a send of that step, like a call on
   * the step's context.
   */
  readonly busSendsAsStep?: true
}

/**
 * The internal settings that any processor can have. The objects in them are empty, and only their identity
 * matters: processors that are given the same object share a resource, as described for each member.
 */
export interface ProcessorWiring {
  /** Processors with the same object share `maxHeldBytes`. */
  readonly sharedBudget?: object
  /**
   * Processors with the same object share `concurrency`, and take turns. If `concurrency` is 3 or more, a
   * single processor uses at most `concurrency - 1` slots, so that one remains for the others.
   */
  readonly sharedConcurrency?: object
  /**
   * Processors that are given the same object coordinate their polling. If traffic is spread thinly over their
   * stores, each lease call would return only a message or so. So while several of them get small batches, each
   * pauses longer between its lease calls, and gets more messages per call.
   */
  readonly sharedPolling?: object
  /**
   * An object that serves as a key. If a new processor is given the same key as an earlier one, it continues with what
   * is left of that processor's `timeoutBudget`, instead of a full budget.
   */
  readonly timeoutBudgetKey?: object
  /**
   * Tells the store, in each lease request, that the handlers support these workflow features: cancellation, aborted
   * calls and `revision`. Without the flag, a store that several processes share gives this processor no jobs that
   * use those features.
   *
   * The bus sets the flag, because a standalone processor cannot run workflows.
   */
  readonly keepsWorkflowLifetime?: true
}

/** One call of `runOnce`. Each call has its own processor. */
export interface ShortRun {
  /** The monotonic time at which the handlers of this run are aborted. */
  readonly abortsAt: number
  /** Milliseconds from the start of the run to `abortsAt`. */
  readonly lengthMs: number
  /** How many of those milliseconds this run has spent waiting for the previous run to end. */
  readonly waitedMs: number
}

/**
 * The property that holds the {@link Wiring}, the internal settings that one LiteBus package passes to
 * another. It is not a symbol, because an application's own inbox would lose a symbol if it clones or
 * serializes the options of a write.
 */
export const wiringKey = '~litebus'

const none: Wiring = {}

/** Returns the internal settings ({@link Wiring}) that are attached to `options`, or an empty object. */
export function wiringOf(options: object): Wiring {
  return (options as { readonly [wiringKey]?: Wiring })[wiringKey] ?? none
}

/**
 * Returns a copy of `options` with the settings in `wiring` attached. These are internal settings that one LiteBus
 * package passes to another. They are merged into any such settings that `options` already has.
 */
export function withWiring<T extends object>(options: T, wiring: Wiring | undefined): T {
  return { ...options, [wiringKey]: { ...wiringOf(options), ...wiring } }
}
