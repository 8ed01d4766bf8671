import {
  isLiteBusError,
  type Clock,
  type Failure,
  type Logger,
  type StoredMessage,
  type Telemetry,
  type Transport,
} from '@litebus/core'
import {
  absenceOf,
  defaultContentType,
  errorFields,
  publishFailures,
  type LeasedEnvelope,
  type Mutable,
  type OutboundMessage,
  type PublishOutcome,
  createLogThrottle,
} from '@litebus/core/adapter'
import {
  classifyFailure,
  createGivenUpLog,
  nonRetryableCategories,
  recordedPublisher,
  reportMissingBroker,
  unrecorded,
  writeHeaders,
  type ContractRegistry,
  createKeyedQueue,
  encryptedContentType,
  isEncrypted,
  missingKeyOf,
} from '@litebus/core/internal'
import type { DispatchContext, Dispatcher, DispatchOutcome } from '@litebus/processing'
import { deploymentDelayMs, isContractUnknownHere, type Cipher } from '@litebus/processing/internal'
import type { ResolvedBreakerOptions } from './breaker-options.ts'
import { createBrokerWatch } from './broker-watch.ts'
import type { DestinationBreaker } from './destination-breaker.ts'
import { createDestinationBreakers } from './destination-breakers.ts'
import { createPublishBatcher } from './publish-batcher.ts'
import { createRouteBreakers } from './route-breakers.ts'
import { routeOf, type RoutingOptions } from './route.ts'

/** Options of {@link createTransportDispatcher}. */
export interface TransportDispatcherOptions extends RoutingOptions {
  /** The broker. */
  readonly transport: Transport
  /** Contracts against which payloads are validated before they are published; absent: no validation. */
  readonly validate: ContractRegistry | undefined
  /** Decrypts bodies that are validated, or published in clear text. */
  readonly cipher: Cipher
  /** MIME type of all bodies; absent: that of each message. */
  readonly contentType: string | undefined
  /** How long a publish may take. */
  readonly publishTimeoutMs: number
  /** Maximum number of messages per transport call. */
  readonly maxBatch: number
  /** Settings of the circuit breakers. */
  readonly breaker: ResolvedBreakerOptions
  /** Time source. */
  readonly clock: Clock
  /** Random number source, uniform in [0, 1). */
  readonly random: () => number
  /** Logs when destinations fail and recover. */
  readonly logger: Logger
  /** Where the gauges of the breakers go. */
  readonly telemetry: Telemetry
}

/** Dispatches leased messages to a broker and waits for its confirmation of each. */
export function createTransportDispatcher(
  options: TransportDispatcherOptions,
): Dispatcher & { readonly degradedBy: () => string | undefined } {
  const { transport, clock, random, logger, publishTimeoutMs } = options
  const routes = createRouteBreakers({ waits: options.breaker.waits, clock, random, logger })
  const absence = absenceOf(transport, options)
  const probe = async (destination?: string): Promise<void> =>
    unrecorded(options.telemetry, () => transport.probe(destination))
  let checkBroker: (() => void) | undefined
  const throttle = createLogThrottle(clock, 60_000)
  const brokerThrottle = createLogThrottle(clock, 60_000)
  /** The outcome of a publish does not say why the broker is unavailable. */
  const probeBroker = (): Promise<void> =>
    probe().catch((error: unknown) => {
      if (!isLiteBusError(error, 'TRANSPORT_CLOSED') && brokerThrottle() > 0 && !absence.isReported())
        logger.warn('the broker is unavailable', { system: transport.system, ...errorFields(error) })
      throw error
    })
  const breakers = createDestinationBreakers({
    ...options.breaker,
    system: transport.system,
    probe: (destination) =>
      probe(destination).catch((error: unknown) => {
        if (breakers.of(destination).open) checkBroker?.()
        // The first failure is logged when the breaker opens.
        if (throttle(destination) > 1 && !absence.isReported())
          logger.warn('destination is still unavailable', { destination, ...errorFields(error) })
        throw error
      }),
    clock,
    random,
    telemetry: options.telemetry,
    refusing: () => routes.destinations(),
    onChange: (destination, open) => {
      if (open) {
        const level = absence.isReported() ? 'info' : 'warn'
        logger[level]('destination is unavailable: its messages wait', { destination })
        checkBroker?.()
      } else {
        absence.end()
        logger.info('destination is available again', { destination })
      }
    },
  })
  const givenUp = createGivenUpLog({ ...options, scope: 'LiteBus.Outbox' })
  const exclusively = createKeyedQueue()
  const batcher = createPublishBatcher<Waiting>({
    publisher: recordedPublisher(transport.publisher, { ...options, system: transport.system }),
    maxBatch: options.maxBatch,
    answer: (sent, outcome) => {
      sent.resolve(outcomeOf(outcome, sent))
    },
    deadline: () => {
      const controller = new AbortController()
      const timer = clock.schedule(publishTimeoutMs, () => {
        controller.abort()
      })
      return { signal: controller.signal, cancel: timer.cancel }
    },
  })
  const unavailable = ({ breaker, admitted }: Sent): DispatchOutcome => ({
    kind: 'unavailable',
    delayMs: breaker.failed(admitted),
  })
  /**
   * Handles an ambiguous publish. If the broker is reachable, the message may be the cause: publish it once more,
   * alone.
   */
  const onceMore = async (sent: Sent): Promise<DispatchOutcome> => {
    const { message, breaker } = sent
    if (!(await breaker.reachable())) return unavailable(sent)
    return exclusively(message.destination, async () => {
      if (!sent.context.begin()) return notBegun
      const silentForMs = routes.waitMs(message)
      if (silentForMs > 0) return { kind: 'unavailable', delayMs: silentForMs }
      const admitted = breaker.admitting
      if (admitted === undefined) return { kind: 'unavailable', delayMs: await breaker.waitMs() }
      const outcome = await batcher.publishAlone(message)
      if (outcome.status !== 'ambiguous')
        return outcomeOf(outcome, { message, breaker, context: sent.context, admitted })
      breaker.failed(admitted)
      // A lost connection suggests a fault of the message; a timeout suggests a fault of its destination.
      if (outcome.failure.category === 'TIMEOUT') routes.silent(message, outcome.failure)
      return failed(outcome.failure)
    })
  }
  const outcomeOf = (outcome: PublishOutcome, sent: Sent): DispatchOutcome | Promise<DispatchOutcome> => {
    switch (outcome.status) {
      case 'confirmed':
        sent.breaker.succeeded(sent.admitted)
        routes.taken(sent.message)
        return succeeded
      case 'rejected': {
        const delayMs = routes.refused(sent.message, outcome.failure)
        return delayMs === undefined ? failed(outcome.failure) : { kind: 'unavailable', delayMs }
      }
      case 'unavailable': {
        if (outcome.failure.code === publishFailures.closed.code) {
          // Report it explicitly: a closed transport opens no breaker, and never recovers.
          givenUp.report({
            ...outcome.failure,
            as: 'skipped',
            messageId: sent.message.messageId,
            place: 'outbox',
          })
        }
        const delayMs = outcome.retryAfterMs ?? delaysOfOurs[outcome.failure.code]
        return delayMs === undefined ? unavailable(sent) : { kind: 'unavailable', delayMs }
      }
      case 'ambiguous':
        return onceMore(sent)
    }
  }
  /** Creates only one promise per message, since a relay sends many thousands a second. */
  const send = (sent: Sent): Promise<DispatchOutcome> =>
    new Promise((resolve) => {
      batcher.publish(new Waiting(sent, resolve))
    })
  const sendOnceAdmitted = async (waiting: Omit<Sent, 'admitted'>): Promise<DispatchOutcome> => {
    const { breaker, context } = waiting
    const delayMs = await breaker.waitMs()
    const admitted = breaker.admitting
    if (delayMs > 0 || admitted === undefined) return { kind: 'unavailable', delayMs }
    // If the lease was lost, its new owner publishes the message; a duplicate from here would follow later messages of
    // its key.
    return context.begin() ? send({ ...waiting, admitted }) : notBegun
  }
  /** A throwing routing callback is a bug in this version of the service: its messages wait for the next deployment. */
  const withoutRoute = ({ message }: LeasedEnvelope, error: unknown): DispatchOutcome => {
    givenUp.report({
      as: 'skipped',
      messageId: message.id,
      place: 'outbox',
      category: 'CONFIGURATION',
      code: 'ROUTING_FAILED',
      fields: { contractName: message.contractName, error: classifyFailure(error).code },
    })
    return {
      kind: 'unavailable',
      delayMs: deploymentDelayMs(message.createdAt, clock.now()),
    }
  }
  const publish = (envelope: LeasedEnvelope, context: DispatchContext): Promise<DispatchOutcome> => {
    let message: OutboundMessage
    try {
      message = outboundOf(envelope, options)
    } catch (error) {
      return Promise.resolve(withoutRoute(envelope, error))
    }
    const refusedForMs = routes.waitMs(message)
    if (refusedForMs > 0) return Promise.resolve({ kind: 'unavailable', delayMs: refusedForMs })
    const breaker = breakers.of(message.destination)
    const admitted = breaker.admitting
    return admitted === undefined
      ? sendOnceAdmitted({ message, context, breaker })
      : send({ message, context, breaker, admitted })
  }
  const { validate, cipher } = options
  const readAndPublish = async (
    envelope: LeasedEnvelope,
    context: DispatchContext,
  ): Promise<DispatchOutcome> => {
    const { message } = envelope
    let { body } = message
    try {
      body = (await cipher.decryptMessage(message, 'brief'))?.body ?? body
      await validate?.decode(message.contractName, message.contractVersion, body)
    } catch (error) {
      // An unknown contract passes: a newer version of the service wrote the message, and validated it then.
      if (!isContractUnknownHere(error)) return unreadable(error)
    }
    if (!context.begin()) return notBegun
    return publish(
      leavesDecrypted(message) ? { ...envelope, message: { ...message, body } } : envelope,
      context,
    )
  }
  return {
    dispatch: (envelope, context) =>
      validate !== undefined || leavesDecrypted(envelope.message)
        ? readAndPublish(envelope, context)
        : publish(envelope, context),
    onStart(stopping, setAvailable) {
      void reportMissingBroker(options, stopping)
      const { waits } = options.breaker
      checkBroker =
        setAvailable &&
        createBrokerWatch({
          probe: probeBroker,
          waits,
          clock,
          random,
          limitMs: publishTimeoutMs,
          stopping,
          setAvailable,
        })
    },
    degradedBy: () => routes.describe(),
    close: () => {
      breakers.close()
      givenUp.close()
    },
  }
}

/** A message with its destination's breaker, and the breaker generation in which it was sent. */
interface Sent {
  readonly message: OutboundMessage
  readonly context: DispatchContext
  readonly breaker: DestinationBreaker
  readonly admitted: number
}

/** A sent message with its result callback. A class, since V8 may allocate an object literal in the old generation. */
class Waiting implements Sent {
  readonly message: OutboundMessage
  readonly context: DispatchContext
  readonly breaker: DestinationBreaker
  readonly admitted: number
  readonly resolve: (outcome: DispatchOutcome | Promise<DispatchOutcome>) => void

  constructor({ message, context, breaker, admitted }: Sent, resolve: Waiting['resolve']) {
    this.message = message
    this.context = context
    this.breaker = breaker
    this.admitted = admitted
    this.resolve = resolve
  }
}

/**
 * Retry delays for messages that were not sent for a local reason, which does not count against the broker: an earlier
 * message of the key is unconfirmed, the caller cancelled, or the transport was closed.
 */
const delaysOfOurs: Readonly<Record<string, number>> = {
  [publishFailures.orderHeld.code]: 0,
  [publishFailures.cancelled.code]: 1000,
  [publishFailures.closed.code]: 1000,
}

/** The dispatch was aborted while it waited. The processor knows whether its lease is lost, or has to be released. */
const notBegun: DispatchOutcome = { kind: 'unavailable', delayMs: 0 }
const succeeded: DispatchOutcome = { kind: 'succeeded' }

function failed(failure: Failure): DispatchOutcome {
  return { kind: 'failed', failure }
}

function unreadable(error: unknown): DispatchOutcome {
  if (missingKeyOf(error) !== undefined) return { kind: 'unavailable', delayMs: 0, keyError: error }
  const failure = classifyFailure(error)
  return { kind: nonRetryableCategories.has(failure.category) ? 'rejected' : 'failed', failure, error }
}

/** For `clearOnBroker`, an encrypted body is stored with the content type of its clear text. */
function leavesDecrypted({ contentType = encryptedContentType, body }: StoredMessage): boolean {
  return contentType !== encryptedContentType && isEncrypted(body)
}

/** For messages that were stored without a content type: by an earlier version, or by a store that keeps none. */
function knownContentType(
  { contractName, contractVersion }: StoredMessage,
  contracts: ContractRegistry | undefined,
): string | undefined {
  try {
    return contracts?.resolve(contractName, contractVersion).serializer?.contentType
  } catch {
    return undefined
  }
}

function outboundOf({ message }: LeasedEnvelope, options: TransportDispatcherOptions): OutboundMessage {
  // V8 is slow at adding properties to an object that began as a spread.
  const outbound: Mutable<OutboundMessage> = Object.assign({}, routeOf(message, options), {
    messageId: message.id,
    body: message.body,
    headers: writeHeaders(message),
    contentType:
      (isEncrypted(message.body) ? encryptedContentType : undefined) ??
      options.contentType ??
      message.contentType ??
      knownContentType(message, options.validate) ??
      defaultContentType,
    deduplicationId: message.replayId === undefined ? message.id : `${message.id}:${message.replayId}`,
  })
  if (message.orderingKey !== undefined) outbound.orderingKey = message.orderingKey
  return outbound
}
