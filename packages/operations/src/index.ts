export type {
  BlockedKey,
  BoundedCount,
  ControlChange,
  Effect,
  Effects,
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
  StepLoad,
  HistoryPoint,
  PastFailure,
  WorkCount,
} from '@litebus/core/adapter'
export type { MessageAction, ScheduleState, Stall, WaitReason } from '@litebus/processing/internal'
export type { ErasureOperations, ErasureRequest as Erasure, ErasureResult } from './erasure-types.ts'
export type {
  LimitAction,
  LimitEntry,
  LimitOperations,
  LimitRequest,
  LimitStatus,
  PlannedLimits,
} from './limits.ts'
export { createOperations } from './operations.ts'
export type { OperationsOptions } from './options.ts'
export type { OperationsStorage, PartitionView, SingleStorage } from './storage.ts'
export { combinePartitions } from './partitions/combine.ts'
export type {
  ReplayAction,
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
  Overview,
  Page,
  PageRequest,
  PauseRequest,
  PayloadCoverage,
  Workers,
} from './types.ts'
export type { Operations } from './operations-type.ts'
export { actionPermissions } from './actions/actions.ts'
export type { Action, RedriveSelection } from './actions/types.ts'
export type {
  ActionApproval,
  ActionPlan,
  ActionProgress,
  ActionResult,
  ActionSummary,
  Bounds,
} from './actions/plan-types.ts'
export { describeNote } from './notes/describe.ts'
export type { Note, NoteCode } from './notes/note.ts'
export { RefusedActionError } from './notes/refusal.ts'
export type { Choice, ChoiceName, Words } from './notes/words.ts'
export type { DeadLetters } from './operations-type.ts'
export type { SagaCriteria, SagaDetails, SagaOperations, SagaSelection, SagaSummary } from './sagas.ts'
export type {
  ExplainedMessage,
  GroupOverview,
  HeldKey,
  HistoryRequest,
  MessageSelection,
  MessagesRequest,
  ScheduleOverview,
} from './service-types.ts'
export type { KeyInUse } from './encryption/keys-in-use.ts'
export type {
  AuditCriteria,
  Criteria,
  FailureCriteria,
  KeyCriteria,
  State,
  TimerCriteria,
  Why,
} from './selection/criteria.ts'
export type { AlarmEntry } from './alarms.ts'
export type { StepOutput, StepSummary } from './types.ts'
export type { RerunRequest } from './reruns.ts'
export type { PlannedStep, StepRerunRequest } from './step-reruns/types.ts'
export type { SignalRequest, SignalSelection } from './workflows/signals.ts'
export type { PayloadMatch } from './selection/search-payloads.ts'
export type { ExistingJob, SendableContract, SendPlan, SendRequest, SendResult } from './sends/types.ts'
