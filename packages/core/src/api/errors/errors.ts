import { keepName, LiteBusError, type LiteBusErrorOptions } from './litebus-error.ts'

/** The caller passed an invalid argument. */
export class ArgumentError extends LiteBusError {
  static {
    keepName(this, 'ArgumentError')
  }

  /** Builds the error with code `ARGUMENT_INVALID`. */
  constructor(message: string, options?: LiteBusErrorOptions) {
    super('ARGUMENT_INVALID', message, options)
  }
}

/** Options given to a factory are wrong. {@link OptionsError.faults} names every one of them. */
export class OptionsError extends LiteBusError {
  static {
    keepName(this, 'OptionsError')
  }

  /** One sentence per fault: what was expected and what was found. */
  readonly faults: readonly string[]

  /** Builds the error with code `OPTIONS_INVALID` from all faults found. */
  constructor(subject: string, faults: readonly string[], options?: LiteBusErrorOptions) {
    super('OPTIONS_INVALID', `${subject}: ${faults.join('; ')}`, options)
    this.faults = faults
  }
}

/** The call is not possible in this state. */
export class InvalidOperationError extends LiteBusError {
  static {
    keepName(this, 'InvalidOperationError')
  }

  /** Builds the error with code `INVALID_OPERATION`. */
  constructor(message: string, options?: LiteBusErrorOptions) {
    super('INVALID_OPERATION', message, options)
  }
}

/** Text does not match its required format. */
export class FormatError extends LiteBusError {
  static {
    keepName(this, 'FormatError')
  }

  /** Builds the error with code `FORMAT_INVALID`. */
  constructor(message: string, options?: LiteBusErrorOptions) {
    super('FORMAT_INVALID', message, options)
  }
}

/** A body that cannot be parsed, validated, upcast to the registered version or serialized. */
export class PayloadError extends LiteBusError {
  static {
    keepName(this, 'PayloadError')
  }

  /** Builds the error with code `PAYLOAD_INVALID`. The message never quotes the payload. */
  constructor(message: string, options?: LiteBusErrorOptions) {
    super('PAYLOAD_INVALID', message, options)
  }
}

/** No contract of that name and version is registered here. */
export class MessageContractNotRegisteredError extends LiteBusError {
  static {
    keepName(this, 'MessageContractNotRegisteredError')
  }

  /** Builds the error with code `CONTRACT_NOT_REGISTERED`. */
  constructor(message: string, options?: LiteBusErrorOptions) {
    super('CONTRACT_NOT_REGISTERED', message, options)
  }
}

/** There is no callable handler for a message. */
export class InboxDispatchError extends LiteBusError {
  static {
    keepName(this, 'InboxDispatchError')
  }

  /** Builds the error with code `INBOX_DISPATCH_FAILED`. */
  constructor(message: string, options?: LiteBusErrorOptions) {
    super('INBOX_DISPATCH_FAILED', message, options)
  }
}

/** The delivery itself is wrong: size, identity, authorization, headers or mapping. */
export class InboxIngressError extends LiteBusError {
  static {
    keepName(this, 'InboxIngressError')
  }

  /** Builds the error with code `INBOX_INGRESS_REFUSED`. */
  constructor(message: string, options?: LiteBusErrorOptions) {
    super('INBOX_INGRESS_REFUSED', message, options)
  }
}

/** The store refuses this one message, or has reached its own capacity limit. */
export class InboxStorageError extends LiteBusError {
  static {
    keepName(this, 'InboxStorageError')
  }

  /** Builds the error with code `INBOX_STORAGE_REFUSED`. */
  constructor(message: string, options?: LiteBusErrorOptions) {
    super('INBOX_STORAGE_REFUSED', message, options)
  }
}

/**
 * The store is unavailable, because of a lost connection, a timeout, a conflict, a read-only server, a full disk or a
 * wrong schema. Retry later. Logs show the text of this error, but not its `cause`.
 */
export class StoreUnavailableError extends LiteBusError {
  static {
    keepName(this, 'StoreUnavailableError')
  }

  /** Builds the error with code `STORE_UNAVAILABLE`. */
  constructor(message: string, options?: LiteBusErrorOptions) {
    super('STORE_UNAVAILABLE', message, options)
  }
}

/** The error of a storage whose schema or partition is missing or outdated. `advice` is written for the application. */
export function notInstalledError(problem: string, advice: string, cause?: unknown): StoreUnavailableError {
  return new StoreUnavailableError(`${problem}: ${advice}`, {
    reason: 'notInstalled',
    problem,
    ...(cause !== undefined && { cause }),
  })
}

/**
 * The broker cannot be used now, because the connection is lost or blocked, or has timed out. Retry later. Logs show
 * the text of this error, but not its `cause`.
 */
export class TransportUnavailableError extends LiteBusError {
  static {
    keepName(this, 'TransportUnavailableError')
  }

  /** Builds the error with code `TRANSPORT_UNAVAILABLE`. */
  constructor(message: string, options?: LiteBusErrorOptions) {
    super('TRANSPORT_UNAVAILABLE', message, options)
  }
}

/** The transport was closed by its owner. */
export class TransportClosedError extends LiteBusError {
  static {
    keepName(this, 'TransportClosedError')
  }

  /** Builds the error with code `TRANSPORT_CLOSED`. */
  constructor(message: string, options?: LiteBusErrorOptions) {
    super('TRANSPORT_CLOSED', message, options)
  }
}

/** The broker's topology differs from the declared one; the error message describes both. */
export class TopologyMismatchError extends LiteBusError {
  static {
    keepName(this, 'TopologyMismatchError')
  }

  /** Builds the error with code `TOPOLOGY_MISMATCH`. */
  constructor(message: string, options?: LiteBusErrorOptions) {
    super('TOPOLOGY_MISMATCH', message, options)
  }
}

/** Wraps an error that a called function threw; failure policies inspect its `cause`. */
export class InvocationError extends LiteBusError {
  static {
    keepName(this, 'InvocationError')
  }

  /** Builds the error with code `INVOCATION_FAILED`. */
  constructor(message: string, options: { readonly cause: unknown }) {
    super('INVOCATION_FAILED', message, options)
  }
}
