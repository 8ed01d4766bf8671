/** What one LiteBus package passes to another along with options, a dispatcher or a result. No public type declares it. */
export interface Wiring extends ProcessorWiring {
  /** For an inbox processor of `runOnce`. */
  readonly shortRun?: ShortRun
  /** Of its dispatcher: whether it is too late to lease or start messages of a contract in `handles`. */
  readonly isTooLateFor?: (contractName: string) => boolean
  /** Of the `control` of a relay: whether it could read the paused contracts the last time. */
  readonly readsPauses?: () => boolean
  /** For an ingress: the contract versions to which `storeEverything` always applies. */
  readonly storeVersions?: readonly { readonly name: string; readonly version: number }[]
  /** For the write of a delivery: the saga requests that caused it. */
  readonly sagaRequests?: string | undefined
  /** Of a saga's rejection: the dead letter causes no reaction and blocks no key. */
  readonly isRepeatedStart?: true
  /** Of a postponement: the error of the encryption key that the message waits for. */
  readonly keyError?: unknown
  /** For a workflow in NestJS, whose bus sends like the context of the running handler or step. */
  readonly busSendsAsStep?: true
}

/** The wiring of every processor. The objects are only identities. */
export interface ProcessorWiring {
  /** Processors with the same object share `maxHeldBytes`. */
  readonly sharedBudget?: object
  /** They share `concurrency`, and take turns. From a `concurrency` of 3, each leaves one slot to the others. */
  readonly sharedConcurrency?: object
  /** They lease less often while several of them get small batches. */
  readonly sharedPolling?: object
  /** A later one continues the `timeoutBudget` of an earlier one. */
  readonly timeoutBudgetKey?: object
  /** For its lease requests. The bus sets it, since it runs the workflows, and may be older than the other packages. */
  readonly keepsWorkflowLifetime?: true
}

/** One of a series of short runs, each with a processor of its own. */
export interface ShortRun {
  /** Monotonic time at which its handlers are aborted. */
  readonly abortsAt: number
  /** Milliseconds from the start of a run to that time. */
  readonly lengthMs: number
  /** How many of them this run has spent waiting for the previous one. */
  readonly waitedMs: number
}

/** Not a symbol, which an application's inbox would lose if it clones or serializes the options of a write. */
export const wiringKey = '~litebus'

const none: Wiring = {}

/** Reads the wiring of options. */
export function wiringOf(options: object): Wiring {
  return (options as { readonly [wiringKey]?: Wiring })[wiringKey] ?? none
}

/** Copies options, and adds to their wiring. */
export function withWiring<T extends object>(options: T, wiring: Wiring | undefined): T {
  return { ...options, [wiringKey]: { ...wiringOf(options), ...wiring } }
}
