export type {
  BlockedKey,
  BoundedCount,
  ControlChange,
  ErasureCounts,
  ErasureSelection,
  Finding,
  LimitChange,
  LimitOverride,
  LimitPatch,
  LiveInstance,
  MessageOutcome,
  MessageSummary,
  PendingTimer,
  Replay,
  ReplayFilter,
  SagaFilter,
  SagaStatus,
  SearchField,
  ActionRecord,
  GroupLoad,
  HistoryPoint,
  PastFailure,
  WorkCount,
} from '@litebus/core/adapter'
export type { ScheduleState, Stall, WaitReason } from '@litebus/processing/internal'
export type { ErasureOperations, ErasureRequest as Erasure, ErasureResult } from './erasure-types.ts'
export type { LimitEntry, LimitOperations, LimitRequest, LimitStatus } from './limits.ts'
export { createOperations } from './operations.ts'
export type { OperationsOptions } from './options.ts'
export type { OperationsStorage, PartitionView, SingleStorage } from './storage.ts'
export { combinePartitions } from './partitions/combine.ts'
export type {
  RecoveryOperations,
  ReplayEntry,
  ReplayOperations,
  ReplayOptions,
  ReplayPlan,
  ReplayReceivers,
  ReplayRequest,
} from './replay/types.ts'
export type {
  ActivityPoint,
  AuditEntry,
  FindRequest,
  FoundMessages,
  GroupStatus,
  MessageDetails,
  MessagePayload,
  Operations,
  Overview,
  Page,
  PageRequest,
  PauseRequest,
  PayloadCoverage,
  Schedule,
  Workers,
} from './types.ts'
export { actionPermissions } from './actions.ts'
export type { SagaCriteria, SagaDetails, SagaOperations, SagaSelection, SagaSummary } from './sagas.ts'
export { createServiceOperations } from './service-operations.ts'
export type {
  Action,
  ActionApproval,
  ActionPlan,
  ActionResult,
  ExplainedMessage,
  GroupOverview,
  HeldKey,
  HistoryRequest,
  MessageSelection,
  ScheduleOverview,
  ServiceOperations,
  ServiceOperationsOptions,
} from './service-types.ts'
export type { KeyInUse } from './encryption/keys-in-use.ts'
export type { AuditCriteria, Criteria, FailureCriteria, TimerCriteria, Why } from './selection/criteria.ts'
export type { AlarmEntry, AlarmOperations } from './alarms.ts'
export type { StepSummary } from './types.ts'
export { createReruns, type RerunRequest, type Reruns } from './reruns.ts'
export type { PayloadMatch } from './selection/search-payloads.ts'
export { createSends } from './sends/sends.ts'
export type {
  ExistingJob,
  SendableContract,
  SendPlan,
  SendRequest,
  SendResult,
  Sends,
  SendsOptions,
} from './sends/types.ts'
