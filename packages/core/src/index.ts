/*
 * The API for applications. Authors of stores, transports and engines find the rest in `@litebus/core/adapter`; names
 * that were moved there are still exported here.
 */
import './node-version.ts'

export { jsonSerializer } from './contracts/json-serializer.ts'
export { defineContract } from './contracts/define-contract.ts'
export {
  type Upcaster,
  type PayloadSerializer,
  type MessageContract,
  type ContractWithInput,
  type Payload,
  type PayloadOf,
  type ReadonlyDeep,
} from './contracts/message-contract.ts'
export { type IgnoredContracts } from './contracts/ignored-contracts.ts'
export { type LiteBusErrorCode } from './errors/error-code.ts'
export {
  ArgumentError,
  OptionsError,
  InvalidOperationError,
  FormatError,
  PayloadError,
  MessageContractNotRegisteredError,
  InboxDispatchError,
  InboxIngressError,
  InboxStorageError,
  StoreUnavailableError,
  TransportUnavailableError,
  TransportClosedError,
  TopologyMismatchError,
  InvocationError,
} from './errors/errors.ts'
export { LiteBusError, isLiteBusError } from './errors/litebus-error.ts'
export {
  IdempotencyConflictError,
  DuplicateInFlightError,
  type ConflictingSlot,
} from './errors/slot-errors.ts'
export { type ErrorContext, type ErrorListener } from './handlers/error-listener.ts'
export { type CancelOutcome } from './ports/timer-store.ts'
export {
  type CancelOptions,
  type ScheduleOptions,
  type TimerReceipt,
  type Timers,
} from './handlers/timers.ts'
export {
  type BusContext,
  type SendMessage,
  type SendOptions,
  type SendReceipt,
  type TransactionalBusContext,
} from './handlers/message-sender.ts'
export type {
  BatchEntry,
  MessageBusContext,
  MessageSender,
  RecurringOptions,
  SendMessages,
} from './handlers/bus-context.ts'
export { withMiddleware, type HandlerMiddleware } from './handlers/middleware.ts'
export { type ClockContext, type HandlerContext } from './handlers/handler-context.ts'
export { postpone, retry, reject, type HandlerResult } from './handlers/handler-result.ts'
export { fromCloudEvents } from './foreign/cloud-events.ts'
export { fromDebezium } from './foreign/debezium.ts'
export {
  firstOf,
  fromEventBridge,
  fromEventGrid,
  fromMassTransit,
  fromNestJs,
  fromS3,
  fromSns,
} from './foreign/envelopes.ts'
export {
  type ContractName,
  type ContractOf,
  type ForeignContracts,
  type ForeignMessage,
} from './foreign/foreign-message.ts'
export {
  defineBatchHandler,
  type BatchContext,
  type BatchHandlerOptions,
  type BatchItem,
} from './handlers/define-batch-handler.ts'
export { defineHandler, defineTransactionalHandler } from './handlers/define-handler.ts'
export { handlersFor, type HandlersFor, type TransactionOf } from './handlers/handlers-for.ts'
export {
  type HandlerReturn,
  type HandlingContext,
  type MessageHandler,
  type AnyMessageHandler,
  type TransactionalContext,
  type HandlerBatching,
} from './handlers/message-handler.ts'
export { idOfDelivery } from './ids/deterministic-ids.ts'
export { uuidV7 } from './ids/uuid.ts'
export {
  type Visibility,
  type IdempotencyMode,
  type Idempotency,
  type StoredMessage,
} from './messages/new-message.ts'
export { type TraceContext } from './messages/trace-context.ts'
export { type BackoffOptions } from './policies/backoff.ts'
export { type FailureClassifier } from './policies/classify-failure.ts'
export { type FailureCategory, type Failure } from './policies/failure.ts'
export { type RetryMode, type RetryProfile } from './policies/retry-profile.ts'
export { type TimeoutBudgetOptions } from './policies/timeout-budget.ts'
export { type Clock } from './ports/clock.ts'
export { type LogFields, type Logger } from './ports/logger.ts'
export { consoleLogger, silentLogger } from './logging/loggers.ts'
export {
  type MessageFilter,
  type MessageQuery,
  type MessageRecord,
  type MessagePage,
  type RequeueResult,
  type StatusCounts,
  type RetentionRequest,
  type RetentionResult,
} from './ports/message-query.ts'
export { type MessageStore } from './ports/message-store.ts'
export { type Telemetry } from './ports/telemetry.ts'
export { noTelemetry } from './telemetry/no-telemetry.ts'
export { type HeaderValue, type Headers, type InboundMessage } from './ports/transport-message.ts'
export { type Transport } from './ports/transport.ts'
export {
  type WriteOptions,
  type TransactionalWriteOptions,
  type WriteItem,
  type BatchOptions,
  type InboxReceipt,
  type OutboxReceipt,
  type Inbox,
  type Outbox,
} from './ports/writers.ts'
export { TransactionEndedByHandlerError, TransactionEndedError } from './errors/transaction-ended.ts'
export { systemClock } from './time/system-clock.ts'
export { wireHeaders } from './wire/header-names.ts'

// eslint-disable-next-line no-restricted-syntax -- that file names each export
export * from './deprecated.ts'
export type { RateLimit } from './ports/lease.ts'
export type { AnySaga } from './sagas/any-saga.ts'
export type { SagaInstance } from './sagas/saga-instance.ts'
export {
  defineJob,
  type ContractReturning,
  type JobContract,
  type JobReturn,
  type Returning,
} from './jobs/define-job.ts'
export { failureOf, type FailedMessage, type FinalFailure } from './jobs/failure-of.ts'
export type { Priority } from './messages/priority.ts'
export type { TenantLimit, TenantLimits } from './ports/lease.ts'
export type { EncryptionKey, EncryptionOptions } from './encryption/encryption-options.ts'
