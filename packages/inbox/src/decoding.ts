import { isLiteBusError, type FailureClassifier, type InboxStore } from '@litebus/core'
import type { LeasedEnvelope } from '@litebus/core/adapter'
import { classifyFailure, missingKeyOf } from '@litebus/core/internal'
import type { DispatchContext, DispatchOutcome } from '@litebus/processing'
import {
  isContractUnknownHere,
  type HandlerRegistry,
  decodeAccepted,
  decodeStored,
  type Cipher,
  type DecodedRow,
} from '@litebus/processing/internal'
import type { Outcome } from './dispatch-in-transaction.ts'
import type { UnknownContractPolicy } from './unknown-contracts.ts'

export interface DecodingOptions<TTransaction> {
  readonly registry: HandlerRegistry<TTransaction>
  readonly store: InboxStore<TTransaction>
  readonly cipher: Cipher
  /** Decides what happens to a message whose contract has no handler. */
  readonly onUnknownContract: UnknownContractPolicy
  /** Classifies decoding failures. */
  readonly classifier?: FailureClassifier | undefined
}

/**
 * Creates the first stage of a dispatch. It passes a decoded message on to `start`, and decides the outcome of a message
 * that cannot be decoded.
 */
export function createDecoding<TTransaction>(
  options: DecodingOptions<TTransaction>,
  start: (envelope: LeasedEnvelope, row: DecodedRow, context: DispatchContext) => Outcome,
): (envelope: LeasedEnvelope, context: DispatchContext) => Outcome {
  const { registry, store, cipher } = options

  /** Decrypts, parses and validates the payload. */
  function decode(envelope: LeasedEnvelope, context: DispatchContext): Outcome {
    let decoded: DecodedRow | Promise<DecodedRow>
    try {
      decoded = decodeStored(envelope.message, registry.contracts, cipher)
    } catch (error) {
      return refused(envelope, context, error)
    }
    if (!(decoded instanceof Promise)) return start(envelope, decoded, context)
    return decoded.then(
      // The time spent fetching the encryption key must not count towards the handler's timeout, so `begin`
      // restarts that timeout.
      (row) =>
        row.key === undefined || context.begin()
          ? start(envelope, row, context)
          : { kind: 'unavailable', delayMs: 0 },
      (error: unknown) => refused(envelope, context, error),
    )
  }

  /**
   * Handles a message that could not be decoded. If the message belongs to a workflow, and its payload passed
   * the schema in an earlier run, the workflow continues with the payload that the earlier run has stored.
   */
  function refused(envelope: LeasedEnvelope, context: DispatchContext, error: unknown): Outcome {
    const lifetime = store.steps.workflows.lifetime
    if (envelope.hasSteps !== true || !isLiteBusError(error, 'PAYLOAD_INVALID'))
      return undecodable(envelope, error)
    return decodeAccepted(envelope.message, registry.contracts, cipher, lifetime).then(
      (row) => (row === undefined ? undecodable(envelope, error) : start(envelope, row, context)),
      (other: unknown) =>
        isLiteBusError(other, 'STORE_UNAVAILABLE')
          ? { kind: 'unavailable', delayMs: 1000 }
          : undecodable(envelope, other),
    )
  }

  /**
   * The outcome for a message that cannot be decoded. Such a message is not always rejected: the classifier
   * decides, because a schema that calls a service can fail with a transient error.
   */
  function undecodable(envelope: LeasedEnvelope, error: unknown): Outcome {
    if (isContractUnknownHere(error)) return options.onUnknownContract(envelope, error)
    return waitForKey(error) ?? { kind: 'failed', failure: classifyFailure(error, options.classifier), error }
  }

  return decode
}

/**
 * If the error says that an encryption key is missing, returns the outcome that lets the message wait without using an
 * attempt. Call this only if the handler has had no effect.
 */
export function waitForKey(keyError: unknown): DispatchOutcome | undefined {
  return missingKeyOf(keyError) === undefined ? undefined : { kind: 'unavailable', delayMs: 0, keyError }
}
