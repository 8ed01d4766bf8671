export type {
  BlockedKey,
  ControlChange,
  Finding,
  LiveInstance,
  MessageSummary,
  PendingTimer,
  Replay,
  ReplayFilter,
  SearchField,
} from '@litebus/core/adapter'
export { createOperations } from './operations.ts'
export type { OperationsOptions, OperationsStorage } from './options.ts'
export type { ReplayOperations, ReplayOptions, ReplayPlan, ReplayRequest } from './replay/types.ts'
export type {
  ActivityPoint,
  AuditEntry,
  FindRequest,
  GroupStatus,
  MessageDetails,
  MessagePayload,
  Operations,
  Overview,
  Page,
  PageRequest,
  PauseRequest,
  Schedule,
  WaitReason,
  Workers,
} from './types.ts'
