import type { FinalFailure } from '../jobs/failure-of.ts'
import type { SagaKey, SagaStatus } from '../../ports/features/saga-store.ts'
import type { TimerKey } from '../../ports/features/timer-store.ts'

/** Begins the contract names `<prefix><saga>` of timeouts, and `<prefix><saga>:<job>` of reports. */
export const sagaPrefix = 'litebus.saga:'

/** Precedes the business key of the instance that the latest restart has replaced. */
export const replacedPrefix = 'litebus.replaced:'

/** The business key of a stored instance, also if it has been replaced. */
export function businessKeyOf({ key }: SagaKey): string {
  return key.startsWith(replacedPrefix) ? key.slice(replacedPrefix.length) : key
}

/** The first line of a job's report, which has the format of `failureBody`. With neither result nor failure, it was cancelled. */
export interface JobReport {
  /** The instance that sent the job. */
  readonly instanceId: string
  /** The id that `send` returned. */
  readonly messageId: string
  /** That of the job, so that an erasure by key finds this copy. */
  readonly orderingKey?: string | undefined
  /** The stored result. */
  readonly result?: string | undefined
  /** Its version. @defaultValue that of the job's message */
  readonly resultVersion?: number | undefined
  /** Why it has become a dead letter. */
  readonly failure?: FinalFailure | undefined
}

/** The timer behind a timeout. */
export function timerOfSaga({ saga, key, tenantId }: SagaKey, timeout: string): TimerKey {
  return { contractName: sagaPrefix + saga, key: `${timeout}:${key}`, tenantId }
}

/** All statuses of an instance. */
export const sagaStatuses: readonly SagaStatus[] = ['running', 'waiting', 'completed', 'aborted']

/** The failure of a start whose key is taken. The category tells it from a late message, which is `REJECTED`. */
export const repeatedStart: {
  readonly category: FinalFailure['category']
  readonly codes: readonly string[]
} = {
  category: 'VALIDATION',
  codes: ['SAGA_ENDED', 'SAGA_ALREADY_STARTED'],
}
