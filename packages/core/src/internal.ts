/*
 * Helpers that the LiteBus packages share. They are not meant for applications or third-party adapters. Packages of
 * different versions share one core, so names are only added within a major version.
 */
import './node-version.ts'

export { canClearContext, inFreshContext } from './handlers/fresh-context.ts'
export { maxBufferedBytes } from './deliveries/delivery-ledger.ts'
export {
  missingPermission,
  missingResource,
  serviceLayout,
  serviceNames,
  unsafeResource,
  type ServiceLayout,
  type ServiceNames,
} from './deliveries/service-layout.ts'
export { warnOfMissingInternal, type SdkInternal } from './logging/missing-internal.ts'
export { createLogThrottle, type LogThrottle } from './logging/log-throttle.ts'
export { warnOfUndefinedProcessorFilters } from './options/undefined-filters.ts'
export { countErrors, errorContains, normalizeError, statusCodePattern } from './stores/error-texts.ts'
export { bodyBytes } from './stores/body-bytes.ts'
export {
  createPublishCall,
  PendingPublish,
  type PublishCall,
  type PublishCallOptions,
} from './publishing/publish-call.ts'
export { collectOutcomes } from './publishing/publish-in-key-order.ts'
export { withTimeout, withTimeoutOr, type Timeout } from './time/with-timeout.ts'
export { ignoredNames, ignoreRule, type IgnoredContracts } from './contracts/ignored-contracts.ts'
export { sourceInService } from './ids/deterministic-ids.ts'
export { isPostponed, reasonOfResult } from './handlers/handler-result.ts'
export { applicationHeaders, type ApplicationHeaders } from './wire/read-headers.ts'
export { readForeign, type Recognized } from './foreign/foreign-message.ts'
export {
  copyForGroup,
  defaultGroup,
  forwardedCopy,
  lineageOfRow,
  type GroupsOf,
} from './messages/group-copy.ts'
export { copyHandler, handlerFaults } from './handlers/handler-faults.ts'
export { leaseFeatureShape } from './stores/lease-request.ts'
export { allowedCount, burstOf, hasGroupLimit, limitedBatch, type Allowance } from './stores/group-limits.ts'
export { nextTokenInMs } from './stores/group-limits.ts'
export { isDeadlock } from './policies/classify-failure.ts'
export { maxPerKeyOf } from './stores/lease-request.ts'
export { PriorityTurns } from './stores/priority-turns.ts'
export { describeTenantLimits, hasTenantRate, limitOfTenant } from './stores/tenant-limits.ts'
export { priorities } from './messages/priority.ts'
export { createKeyedQueue } from './stores/keyed-queue.ts'
export { appendTimers } from './stores/append-timers.ts'
export { nextTimerCall, timerCallsOf } from './handlers/timer-calls.ts'
export { timerLimits } from './stores/timer-limits.ts'
export { refuseMisspelt } from './writers/option-names.ts'
export { defaultMaxMessageBytes } from './writers/message-writer.ts'
export {
  groupWaitingInstruments,
  keysRepairedInstrument,
  stalledInstrument,
  unroutedInstrument,
} from './telemetry/instruments.ts'
export { isTransactionEndedByHandler } from './errors/transaction-ended.ts'
export { completeControlLog, controlRetentionMs, pauseOf } from './stores/control-log.ts'
export { summaryOf } from './stores/message-summary.ts'
export {
  cancelledByOperator,
  filterOfChange,
  historyRetentionMs,
  isNewestFirst,
} from './stores/work-rules.ts'
export { messageStates } from './messages/message-state.ts'
export { stackFrames } from './errors/stack-frames.ts'
export { findStalls, stallCauses } from './stalls/find-stalls.ts'
export { scheduleDigest, scheduleStateOf } from './stalls/schedule-state.ts'
export {
  canHandle,
  describePause,
  isServedBy,
  overdueMs,
  processorsOf,
  readSituation,
  skipsDeadLetters,
  type Situation,
  type SituationSource,
} from './stalls/situation.ts'
export { reasonOf } from './stalls/wait-reason.ts'
export { createCallScope, type CallScope } from './handlers/call-scope.ts'
export {
  announceCommit,
  commitOf,
  createTransactionScope,
  type ScopedTransaction,
  type TransactionScope,
} from './handlers/transaction-scope.ts'
export { NestedTransactions, type Savepoint } from './stores/nested-transactions.ts'
export { alignedClock, coalesce } from './time/shared-polling.ts'
export { onNextTick, onNextTurn } from './time/event-loop.ts'
export { readableVersions } from './contracts/readable-versions.ts'
export {
  sagaPrefix,
  sagaStatuses,
  storedMessageKey,
  timerOfSaga,
  type JobReport,
} from './sagas/saga-rules.ts'
export { createHandleInTransaction, type HandleInTransaction } from './handlers/own-transaction.ts'
export { streamTopic } from './messages/stream-topic.ts'
export {
  countKinds,
  erasedSaga,
  erases,
  isSelected,
  isSelectedDelivery,
  isSelectedTimer,
  type ErasureKind,
} from './erasure/erasure-rules.ts'
export { RecreatedSources } from './deliveries/recreated-sources.ts'
export { jsonLosses, jsonLossesButDates, jsonRefusals } from './contracts/json-losses.ts'
export { failureBody, failurePrefix } from './jobs/failure-of.ts'
export { decodeResult, parseJobValue } from './jobs/job-result.ts'
export { isJob, isRetryOrReject, leaseKey } from './jobs/job-rules.ts'
export { idOfGroupCopy } from './ids/deterministic-ids.ts'
export { keyedDigestBytes } from './encryption/body-digest.ts'
export { andThen, cipherOf, type Cipher } from './encryption/cipher.ts'
export { isStoreOutage, missingKeyOf, type DataKey } from './encryption/data-key.ts'
export { busEncryption, encryptedSagas } from './encryption/encrypted-sagas.ts'
export { encryptionRule } from './encryption/encryption-options.ts'
export {
  encryptedContentType,
  envelopePrefix,
  isEncrypted,
  keyIdOf,
  keyIdsOf,
  maxHeaderBytes,
  outcomeKeyPattern,
  payloadOf,
  reportPattern,
} from './encryption/envelope.ts'
export { handlerKeyOf, withHandlerKey } from './ids/handler-key.ts'
export { propertiesHeader, receivedPrefix, unreadableContract } from './messages/unreadable-contract.ts'
