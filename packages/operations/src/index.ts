export type {
  BlockedKey,
  ControlChange,
  Finding,
  LiveInstance,
  MessageSummary,
  PendingTimer,
  SearchField,
} from '@litebus/core/adapter'
export { createOperations } from './operations.ts'
export type { OperationsOptions, OperationsStorage } from './options.ts'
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
