/*
 * The API for authors of stores and transports. Names that the adapter guides do not use are helpers of the LiteBus
 * packages: they stay exported, but are not meant for users. New helpers go to `internal.ts`.
 */
import './node-version.ts'

export {
  createContractRegistry,
  encodeMessage,
  validate,
  type DecodedMessage,
  type ContractRegistry,
} from './contracts/contract-registry.ts'
export {
  createDeliveryLedger,
  type DeliveryFacts,
  type SendResult,
  type SettlementDriver,
  type DeliveryLedgerOptions,
  type DeliveryLedger,
} from './deliveries/delivery-ledger.ts'
export { answerIfAny, answerTo, boundCalls, type AnswerLimits } from './time/timeout-aliases.ts'
export { shortLived } from './deliveries/short-lived.ts'
export { createLinkedList, type LinkedList, type ListEntry } from './collections/linked-list.ts'
export { createTransport, type SimpleBroker } from './publishing/create-transport.ts'
export {
  createTransportConsumer,
  type ManagedConsumer,
  type ConsumerLimits,
  type Subscribe,
  type SubscribeRequest,
} from './deliveries/transport-consumer.ts'
export { plainQueue, publishRefusal } from './publishing/publish-refusal.ts'
export {
  createSubscription,
  type AttachFailure,
  type ManagedSubscription,
  type ManagedSubscriptionOptions,
  type SubscriptionDriver,
} from './deliveries/subscription.ts'
export {
  createSettlementAuthority,
  type SettlementAuthorityState,
  type SettlementAuthority,
} from './deliveries/settlement-authority.ts'
export { brokerUnavailable, transportClosed, withoutSecrets } from './errors/transport-errors.ts'
export { errorText } from './policies/error-text.ts'
export { errorFields, errorType } from './errors/error-type.ts'
export { type DeliveryFault, type DeliveryPart } from './errors/delivery-fault.ts'
export { type LiteBusErrorOptions } from './errors/litebus-error.ts'
export { isolateErrorListener } from './handlers/error-listener.ts'
export { type HandlerIdentity } from './handlers/handler-context.ts'
export {
  createHandlerRegistry,
  type RegisteredHandler,
  type HandlerRegistry,
} from './handlers/handler-registry.ts'
export { failureOfResult, type Hold, type RetryResult, type RejectResult } from './handlers/handler-result.ts'
export { recognize } from './foreign/foreign-message.ts'
export {
  liteBusNamespace,
  idOfSend,
  idsOfDeliveries,
  idOfHop,
  type SendIdentity,
} from './ids/deterministic-ids.ts'
export { isUuid, normalizeUuid, uuidV5 } from './ids/uuid.ts'
export { statusOf, type Axis, type MessageState, type MessageStatus } from './messages/message-state.ts'
export { type MessageMetadata, type NewMessage } from './messages/new-message.ts'
export {
  optional,
  type DefaultedRule,
  portRules,
  type OptionRule,
  type OptionShape,
  type PortRule,
  required,
} from './options/option-rules.ts'
export {
  defaultsOf,
  resolveGroup,
  groupRule,
  resolveOptions,
  optionFaults,
  readOptions,
  type ReadOptions,
  rangeFaults,
  withDefaults,
} from './options/read-options.ts'
export { definedOptions } from './options/defined-options.ts'
export { type Mutable } from './options/mutable.ts'
export { checkOptions, type OptionChecks } from './options/option-checks.ts'
export {
  backoffDefaults,
  backoffDelayMs,
  backoffFaults,
  backoffRule,
  reconnectDefaults,
  resolveReconnect,
} from './policies/backoff.ts'
export { classifyFailure } from './policies/classify-failure.ts'
export {
  failureCategories,
  nonRetryableCategories,
  failureCode,
  isFailure,
  executionBudgetExceeded,
} from './policies/failure.ts'
export { classifyHandlerFailure } from './policies/classify-handler-failure.ts'
export { deploymentDelayMs } from './policies/deployment-delay.ts'
export { guardClassifier } from './policies/guard-classifier.ts'
export { IngressAckPolicy } from './policies/ingress-ack-policy.ts'
export { isContractUnknownHere, isNewerVersion } from './policies/newer-version.ts'
export {
  isRetryable,
  decideRetry,
  type RetryAction,
  type RetryDecision,
  type RetryInput,
} from './policies/retry-decision.ts'
export {
  resolveRetryProfile,
  retryProfileFaults,
  type ResolvedRetryProfile,
} from './policies/retry-profile.ts'
export {
  createTimeoutBudget,
  resolveTimeoutBudget,
  timeoutBudgetRule,
  type TimeoutBudget,
} from './policies/timeout-budget.ts'
export { unwrapException } from './policies/unwrap-exception.ts'
export { runRetentionLoop, type RetentionLoopOptions } from './stores/retention-loop.ts'
export {
  type RedriveAudit,
  type RedriveAuditFilter,
  type RedriveRecord,
  type RedriveStep,
} from './ports/redrive-audit.ts'
export type {
  Replay,
  ReplayFilter,
  ReplaySpan,
  ReplayStep,
  ReplayStore,
  ReplaySurvey,
} from './ports/replay-store.ts'
export { type Timer } from './ports/clock.ts'
export {
  type ControlChange,
  type ControlLog,
  type ControlStore,
  type DesiredProcessorState,
} from './ports/control-store.ts'
export { type DedupClaim, type DedupHold, type DedupStore } from './ports/dedup-store.ts'
export { type SettlementResult, type ReturnOptions, type Delivery } from './ports/delivery.ts'
export {
  type Lease,
  type FailureRecord,
  type LeasedEnvelope,
  type LeaseGuard,
  type LeaseRequest,
  type LeaseBatch,
  type ContractSelector,
  type LeaseFeature,
  type OpenCompletion,
  type ParkedMessage,
  type RenewResult,
  type SettleOutcome,
  type SettleResult,
} from './ports/lease.ts'
export { createBoundedLines, type BoundedLines, type LineBounds } from './logging/summarizing-throttle.ts'
export {
  createGivenUpLog,
  type GivenUpAs,
  type GivenUpLog,
  type GivenUpLogOptions,
  type GivenUpMessage,
} from './logging/given-up-log.ts'
export { absenceOf, shareAbsence, type Absence, type AbsenceRetry } from './logging/startup-outage.ts'
export { reportMissingBroker, type MissingBrokerOptions } from './logging/report-missing-broker.ts'
export { isolateLogger, isolateTelemetry } from './logging/isolate.ts'
export { isolateSubscriber, type SubscriberEvents } from './logging/isolate-subscriber.ts'
export { type SchemaInfo } from './ports/message-query.ts'
export {
  type StoredReceipt,
  type AppendResult,
  type AppendOptions,
  type MessageAppender,
  type SettleOptions,
  type MessageLeaser,
  type MessageAdministration,
  type WorkSignal,
} from './ports/message-store.ts'
export { type RetentionProgress, type RetentionScope } from './ports/message-query.ts'
export {
  type TelemetryAttributes,
  type TelemetryScope,
  type InstrumentId,
  type Span,
  type SpanOptions,
} from './ports/telemetry.ts'
export { type BrokerProperties, type OutboundMessage } from './ports/transport-message.ts'
export { defaultContentType } from './wire/header-names.ts'
export {
  type TransportCapabilities,
  type PublishOutcome,
  type TransportPublisher,
  type SubscribeOptions,
  type SubscriptionState,
  type StopReport,
  type Subscription,
  type TransportConsumer,
  type TransportBrowser,
} from './ports/transport.ts'
export { hasMessageShape } from './publishing/has-message-shape.ts'
export { publishFailures } from './publishing/publish-failures.ts'
export { publishInKeyOrder } from './publishing/publish-in-key-order.ts'
export { storeRule } from './stores/store-rule.ts'
export {
  leaseRequestDefaults,
  maxPerKeyRange,
  assertLeaseRequest,
  claimantOf,
} from './stores/lease-request.ts'
export { decideSlot, type KnownMessage, type SlotDecision } from './stores/slot-decision.ts'
export { assertDedupClaim, resolveDedupRetention } from './stores/dedup-arguments.ts'
export {
  readMessageFilter,
  readMessageQuery,
  readPurge,
  readRequeue,
  readRetention,
  retentionShape,
  type ResolvedMessageQuery,
} from './stores/administration-arguments.ts'
export type {
  DeadLetterCause,
  DeadLetterCount,
  DeadLetterReader,
  DeadLetterRecord,
  DeadLetterSearch,
  ErrorCount,
} from './ports/dead-letter-query.ts'
export { normalizeError } from './stores/error-texts.ts'
export { boundedDelayMs } from './stores/bounded-delay.ts'
export { storeLimits, assertStorable, isStorableText } from './messages/storable.ts'
export { isTransactionEnded } from './errors/transaction-ended.ts'
export { asStoreNotReached, isStoreNotReached } from './errors/store-not-reached.ts'
export { assertRoom } from './stores/pending-limit.ts'
export { leaseExpired, keyParked, failureHistoryLength } from './stores/store-codes.ts'
export {
  SuspectGate,
  type GateDecision,
  type SuspectGateOptions,
  suspectPatienceRule,
  type GateGrant,
} from './stores/suspect-gate.ts'
export {
  gateSuspects,
  type SeparateLease,
  type SeparateLeaser,
  type SuspectGating,
} from './stores/gate-suspects.ts'
export { createDeadline, type Deadline } from './time/deadline.ts'
export { createCommonLimit, type CommonLimit } from './time/common-limit.ts'
export { inTime, within, withinOr, type Patience, type TimeLimit } from './time/timeout-aliases.ts'
export { sleep } from './time/sleep.ts'
export { untilAborted, whenAborted } from './time/until-aborted.ts'
export { maxTimerMs, clampTimerMs } from './time/timer-limits.ts'
export { headerBounds, checkHeaderBounds, type HeaderBounds } from './wire/header-bounds.ts'
export {
  hopHeaders,
  legacyHeaders,
  isReservedHeader,
  isBrokerHeader,
  isListedHeader,
} from './wire/header-names.ts'
export {
  findHeader,
  readText,
  readLenientText,
  readPositiveInteger,
  readNonNegativeInteger,
  textOf,
} from './wire/header-readers.ts'
export { headerText } from './wire/header-text.ts'
export { storableId, readHeaders, type WireMetadata, type ReadHeadersOptions } from './wire/read-headers.ts'
export { writeTrace, readTrace } from './wire/trace-header.ts'
export { readVisibility, writeVisibility } from './wire/visibility-header.ts'
export { writeHeaders } from './wire/write-headers.ts'
export {
  createMessageWriter,
  receiptOf,
  toCaller,
  type WriterOptions,
  type MessageWriter,
  maxMessageBytesRule,
} from './writers/message-writer.ts'
export { prepareMessage, type WriterSettings } from './writers/prepare-message.ts'
export {
  allInstruments,
  axisInstruments,
  scopeOf,
  transportInstruments,
  type AxisInstruments,
  type Instrument,
} from './telemetry/instruments.ts'
export { recordedPublisher, type RecordedPublisherOptions } from './publishing/recorded-publisher.ts'
export { unpatched } from './telemetry/unpatched.ts'
export { unrecorded, unrecordedWhile } from './telemetry/unrecorded.ts'
export { type Finding, type InstanceRegistry, type ServiceInstance } from './ports/instance-registry.ts'
export {
  type ServiceDescription,
  type ServiceRoute,
  type ServiceTopology,
  type StreamState,
  type TopologyResource,
} from './ports/service-topology.ts'
export { type StreamNote, type StreamNotes } from './ports/stream-notes.ts'
export { type GroupsOf } from './messages/group-copy.ts'
export {
  type GroupSubscription,
  type ServiceClaim,
  type ServiceProfile,
  type SubscriptionSnapshot,
  type SubscriptionStore,
} from './ports/service-store.ts'
export {
  type FireOptions,
  type NewTimer,
  type ScheduleRow,
  type TimerCall,
  type TimerInbox,
  type TimerKey,
  type TimerRules,
  type TimerSeries,
  type TimerState,
  type TimerStore,
  type TimerTick,
} from './ports/timer-store.ts'
export { type Listed, type ListPosition, type ListRange } from './ports/list-range.ts'
export {
  type ActivityWindow,
  type BlockedKey,
  type Cohort,
  type GroupBacklog,
  type LiveInstance,
  type OperationsStore,
  type PendingTimer,
  type RedriveSummary,
  type SearchField,
} from './ports/operations-store.ts'
export type { ProcessorLimits, ProcessorReport } from './ports/processor-report.ts'
export type {
  ActionNote,
  ActionRecord,
  GroupLoad,
  HistoryPoint,
  KeyUse,
  MessageChange,
  PastFailure,
  ServiceChange,
  WorkCount,
  WorkFilter,
  WorkItem,
  WorkStore,
} from './ports/work-store.ts'
export type { Erasure, ErasureCounts, ErasureSelection } from './ports/erasure.ts'
export type { Stall } from './stalls/find-stalls.ts'
export type { ScheduleState } from './stalls/schedule-state.ts'
export type { WaitReason } from './stalls/wait-reason.ts'
export type { MessageSummary } from './ports/message-summary.ts'
export type {
  SagaFilter,
  SagaKey,
  SagaProgress,
  SagaRecord,
  SagaStatus,
  SagaStore,
} from './ports/saga-store.ts'
export type { SagaHost } from './sagas/any-saga.ts'
export { type JobRecord, type JobStore } from './ports/job-store.ts'
export { bodyDigest, isSameBody } from './encryption/body-digest.ts'
export { readSagaInstance, type SagaInstance } from './sagas/saga-instance.ts'
