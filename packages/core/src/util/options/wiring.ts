/**
 * Internal settings that one LiteBus package passes to another on a value that an application's wrapper may handle in
 * between: the options of a write or of a workflow, or the result of a handler. No public type declares them.
 */
export interface Wiring {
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
 * The property that holds the `Wiring`, the internal settings that one LiteBus package passes to
 * another. It is not a symbol, because an application's own inbox would lose a symbol if it clones or
 * serializes the options of a write.
 */
export const wiringKey = '~litebus'

const none: Wiring = {}

/** Returns the internal settings (`Wiring`) that are attached to `options`, or an empty object. */
export function wiringOf(options: object): Wiring {
  return (options as { readonly [wiringKey]?: Wiring })[wiringKey] ?? none
}

/**
 * Returns a copy of `options` with the settings in `wiring` attached. These are internal settings that one LiteBus
 * package passes to another. They are merged into any such settings that `options` already has.
 */
export function withWiring<T extends object>(options: T, wiring: Wiring): T {
  return { ...options, [wiringKey]: { ...wiringOf(options), ...wiring } }
}
