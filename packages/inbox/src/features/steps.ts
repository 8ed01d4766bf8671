import type { MessageStore } from '@litebus/core'
import type { ContractRegistry, GivenUpLog } from '@litebus/core/adapter'
import { isJob, missingKeyOf, type Cipher } from '@litebus/core/internal'
import { noTransactionReporter } from '../dispatch-in-transaction.ts'
import type { DispatchSteps } from '../dispatch-steps.ts'
import { decodeStored, type DecodedRow } from './encryption.ts'
import { createStartJobs } from './jobs.ts'
import { createStartTimers, forgetCallsIfPostponed } from './timers.ts'

/** Attaches encryption, jobs and timers to the dispatcher. */
export function createDispatchSteps(
  store: Pick<MessageStore, 'startTimers' | 'forgetTimerCalls' | 'jobs'>,
  contracts: ContractRegistry,
  cipher: Cipher,
  givenUp: GivenUpLog,
): DispatchSteps<DecodedRow> {
  const onError = noTransactionReporter(givenUp)
  const startTimers = createStartTimers(store, onError)
  const startJobs = store.jobs ? createStartJobs(store.jobs, startTimers, onError) : startTimers
  return {
    decode: (message) => decodeStored(message, contracts, cipher),
    restartsTimeout: ({ key }) => key !== undefined,
    admissionOf: (contract) => (isJob(contract) ? startJobs : startTimers),
    afterHandler: (context, outcome) => forgetCallsIfPostponed(store, context, outcome),
    waitAfter: (keyError) =>
      missingKeyOf(keyError) === undefined ? undefined : { kind: 'unavailable', delayMs: 0, keyError },
  }
}
