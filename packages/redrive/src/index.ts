export { type BrokerPlaceOptions } from './broker-options.ts'
export { brokerPlace } from './broker-place.ts'
export { type DeadLetter, type DeadLetterFilter } from './dead-letter.ts'
export type { RedrivePace, RedriveRequest } from './arguments.ts'
export { type GroupReport } from './execute.ts'
export { type DeadLetterGroup } from './groups.ts'
export { type Approval, type Credentials } from './guard.ts'
export { memoryAudit } from './memory-audit.ts'
export {
  type Aftermath,
  type DeadLetterPlace,
  type Move,
  type MoveResult,
  type OpenPlace,
  type Relatives,
} from './place.ts'
export { type PlannedGroup, type RedrivePlan, type RefusedLetter } from './plan.ts'
export { createRedrive } from './redrive.ts'
export {
  type DeadLetterOverview,
  type ExecuteOptions,
  type PurgeOptions,
  type Redrive,
  type RedriveOptions,
  type RedriveReport,
} from './redrive-types.ts'
export { storePlace, type StorePlaceOptions } from './store-place.ts'
