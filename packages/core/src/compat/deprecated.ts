/* Names that `@litebus/core` still exports although they belong to `@litebus/core/adapter`. */
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  createContractRegistry,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  encodeMessage,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  validate,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type DecodedMessage,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type ContractRegistry,
} from '../api/contracts/contract-registry.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  createDeliveryLedger,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type DeliveryFacts,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type SendResult,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type SettlementDriver,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type DeliveryLedgerOptions,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type DeliveryLedger,
} from '../transport-kit/deliveries/delivery-ledger.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  createSettlementAuthority,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type SettlementAuthorityState,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type SettlementAuthority,
} from '../transport-kit/deliveries/settlement-authority.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  errorType,
} from '../api/errors/error-type.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type DeliveryFault,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type DeliveryPart,
} from '../api/errors/delivery-fault.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type LiteBusErrorOptions,
} from '../api/errors/litebus-error.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type HandlerIdentity,
} from '../api/handlers/handler-context.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  createHandlerRegistry,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type RegisteredHandler,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type HandlerRegistry,
} from '../api/handlers/handler-registry.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  failureOfResult,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type RetryResult,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type RejectResult,
} from '../api/handlers/handler-result.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  liteBusNamespace,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  idOfSend,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  idsOfDeliveries,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  idOfHop,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type SendIdentity,
} from '../util/ids/deterministic-ids.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  isUuid,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  normalizeUuid,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  uuidV5,
} from '../util/ids/uuid.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  statusOf,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type Axis,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type MessageState,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type MessageStatus,
} from '../api/messages/message-state.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type MessageMetadata,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type NewMessage,
} from '../api/messages/new-message.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  portRules,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type OptionRule,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type OptionShape,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type PortRule,
} from '../util/options/option-rules.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  optionFaults,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  readOptions,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type ReadOptions,
} from '../util/options/read-options.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  definedOptions,
} from '../util/options/defined-options.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type Mutable,
} from '../util/options/mutable.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  checkOptions,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type OptionChecks,
} from '../util/options/option-rules.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  backoffDefaults,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  backoffDelayMs,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  backoffFaults,
} from '../engine-kit/policies/backoff.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  classifyFailure,
} from '../engine-kit/policies/classify-failure.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  failureCategories,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  nonRetryableCategories,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  failureCode,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  isFailure,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  executionBudgetExceeded,
} from '../engine-kit/policies/failure.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  guardClassifier,
} from '../engine-kit/policies/guard-classifier.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  IngressAckPolicy,
} from '../engine-kit/policies/ingress-ack-policy.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  isRetryable,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  decideRetry,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type RetryAction,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type RetryDecision,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type RetryInput,
} from '../engine-kit/policies/retry-decision.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  resolveRetryProfile,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  retryProfileFaults,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type ResolvedRetryProfile,
} from '../engine-kit/policies/retry-profile.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  unwrapException,
} from '../engine-kit/policies/unwrap-exception.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type Timer,
} from '../ports/clock.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type DesiredProcessorState,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type ControlStore,
} from '../ports/control-store.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type DedupClaim,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type DedupHold,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type DedupStore,
} from '../ports/dedup-store.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type SettlementResult,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type ReturnOptions,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type Delivery,
} from '../ports/delivery.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type Lease,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type FailureRecord,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type LeasedEnvelope,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type LeaseRequest,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type LeaseBatch,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type RenewResult,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type SettleOutcome,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type SettleResult,
} from '../ports/lease.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  isolateLogger,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  isolateTelemetry,
} from '../util/logging/isolate.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  isolateSubscriber,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type SubscriberEvents,
} from '../util/logging/isolate-subscriber.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type SchemaInfo,
} from '../ports/message-query.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type StoredReceipt,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type AppendResult,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type AppendOptions,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type MessageAppender,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type SettleOptions,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type MessageLeaser,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type MessageAdministration,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type WorkSignal,
} from '../ports/message-store.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type TelemetryAttributes,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type TelemetryScope,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type InstrumentId,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type Span,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type SpanOptions,
} from '../ports/telemetry.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type OutboundMessage,
} from '../ports/transport-message.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type TransportCapabilities,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type PublishOutcome,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type TransportPublisher,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type SubscribeOptions,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type SubscriptionState,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type StopReport,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type Subscription,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type TransportConsumer,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type TransportBrowser,
} from '../ports/transport.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  hasMessageShape,
} from '../transport-kit/publishing/has-message-shape.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  publishFailures,
} from '../transport-kit/publishing/publish-failures.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  publishInKeyOrder,
} from '../transport-kit/publishing/publish-in-key-order.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  leaseRequestDefaults,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  assertLeaseRequest,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  claimantOf,
} from '../store-kit/stores/lease-request.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  decideSlot,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type KnownMessage,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type SlotDecision,
} from '../store-kit/stores/slot-decision.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  assertDedupClaim,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  resolveDedupRetention,
} from '../store-kit/stores/dedup-arguments.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  readMessageFilter,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  readMessageQuery,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  readPurge,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  readRequeue,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  readRetention,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type ResolvedMessageQuery,
} from '../store-kit/stores/administration-arguments.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  boundedDelayMs,
} from '../store-kit/stores/bounded-delay.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  storeLimits,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  assertStorable,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  isStorableText,
} from '../api/messages/storable.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  leaseExpired,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  keyParked,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  failureHistoryLength,
} from '../store-kit/stores/store-codes.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  SuspectGate,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type GateDecision,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type SuspectGateOptions,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type GateGrant,
} from '../store-kit/stores/suspect-gate.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  createDeadline,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type Deadline,
} from '../util/time/deadline.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  createCommonLimit,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type CommonLimit,
} from '../util/time/common-limit.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  inTime,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  within,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  withinOr,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type Patience,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type TimeLimit,
} from './timeout-aliases.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  sleep,
} from '../util/time/waits.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  untilAborted,
} from '../util/time/waits.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  maxTimerMs,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  clampTimerMs,
} from '../util/time/system-clock.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  headerBounds,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  checkHeaderBounds,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type HeaderBounds,
} from '../transport-kit/wire/header-bounds.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  hopHeaders,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  legacyHeaders,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  isReservedHeader,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  isBrokerHeader,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  isListedHeader,
} from '../transport-kit/wire/header-names.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  findHeader,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  readText,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  readLenientText,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  readPositiveInteger,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  readNonNegativeInteger,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  textOf,
} from '../transport-kit/wire/header-readers.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  readHeaders,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type WireMetadata,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type ReadHeadersOptions,
} from '../transport-kit/wire/read-headers.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  writeTrace,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  readTrace,
} from '../transport-kit/wire/trace-header.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  readVisibility,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  writeVisibility,
} from '../transport-kit/wire/visibility-header.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  writeHeaders,
} from '../transport-kit/wire/write-headers.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  createMessageWriter,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  receiptOf,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type WriterOptions,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type MessageWriter,
} from '../engine-kit/writers/message-writer.ts'
export {
  /** @deprecated Import it from `@litebus/core/adapter`. */
  prepareMessage,
  /** @deprecated Import it from `@litebus/core/adapter`. */
  type WriterSettings,
} from '../engine-kit/writers/prepare-message.ts'
