import type { DeliveryFault } from './delivery-fault.ts'
import type { LiteBusErrorCode } from './error-code.ts'

const brand = Symbol.for('@litebus/error')

/** The error classes of this package, as opposed to subclasses that others declare. */
const ownClasses = new WeakSet()

/** Sets the name of an error class, which a minifier would otherwise change. It identifies the class in every copy. */
export function keepName(errorClass: object, name: string): void {
  Object.defineProperty(errorClass, 'name', { value: name })
  ownClasses.add(errorClass)
}

/** `instanceof` that also accepts an error of the same class in another copy of this package. */
function hasInstance(this: typeof LiteBusError, value: unknown): boolean {
  const inherits = (errorClass: object): boolean =>
    Function.prototype[Symbol.hasInstance].call(errorClass, value)
  if (inherits(LiteBusError)) return inherits(this)
  if (!ownClasses.has(this) || !isLiteBusError(value)) return false
  for (let link = Reflect.getPrototypeOf(value); link !== null; link = Reflect.getPrototypeOf(link))
    if (link.constructor.name === this.name) return true
  return false
}

/**
 * Why an error has occurred, where tools need more than its code. Later releases may add reasons.
 *
 * - `notInstalled`: the database lacks the schema or partition of the storage, or has an earlier version of it.
 * - `unreachable`: a server has not answered, or there was no connection to it.
 * - `jsonSyntax`: the text of a payload has a syntax error.
 */
export type ErrorReason = 'notInstalled' | 'unreachable' | 'jsonSyntax'

/** Optional details of an error. */
export interface LiteBusErrorOptions {
  /** The error that led to this one. It is kept, never logged by LiteBus. */
  readonly cause?: unknown
  /** If the error is about a delivery: what was wrong with that delivery. */
  readonly deliveryFault?: DeliveryFault
  /** Why it has occurred. */
  readonly reason?: ErrorReason | undefined
  /** Its message without the advice, for a tool that has better advice. */
  readonly problem?: string
}

/**
 * The base class of every error that LiteBus throws. `instanceof`, {@link isLiteBusError} and
 * {@link LiteBusError.code} all work across duplicate installs of this package.
 */
export class LiteBusError extends Error {
  static {
    keepName(this, 'LiteBusError')
    Object.defineProperty(this, Symbol.hasInstance, { value: hasInstance })
  }

  /** Machine-readable error code. */
  readonly code: LiteBusErrorCode
  /** If the error is about a delivery: what was wrong with that delivery. Unlike `message`, this is safe to log. */
  readonly deliveryFault?: DeliveryFault
  /** Why it has occurred, if its code covers several reasons. */
  declare readonly reason?: ErrorReason
  /** With the reason `notInstalled`: its message without the advice. */
  declare readonly problem?: string

  /** Builds an error; subclasses fix the code. */
  constructor(code: LiteBusErrorCode, message: string, options?: LiteBusErrorOptions) {
    super(message, options)
    this.name = new.target.name
    this.code = code
    if (options?.deliveryFault !== undefined) this.deliveryFault = options.deliveryFault
    if (options?.reason !== undefined) this.reason = options.reason
    if (options?.problem !== undefined) this.problem = options.problem
    Object.defineProperty(this, brand, { value: true })
  }
}

/**
 * Whether a value is a LiteBus error, from any copy of this package, optionally with one of the given codes. Never
 * throws, even for proxies and throwing getters.
 */
export function isLiteBusError(value: unknown, ...codes: readonly LiteBusErrorCode[]): value is LiteBusError {
  try {
    if (typeof value !== 'object' || value === null) return false
    if ((value as Record<PropertyKey, unknown>)[brand] !== true) return false
    return codes.length === 0 || codes.includes((value as LiteBusError).code)
  } catch {
    return false
  }
}
