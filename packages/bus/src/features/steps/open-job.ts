/* Loads the steps of a message. For a workflow, the same statement records its rules and its accepted payload. */
import type { HandlerContext } from '@litebus/core'
import type { Lease, OpenedJob, StepRecord, WorkflowTerms } from '@litebus/core/adapter'
import {
  executionOf,
  missingKeyOf,
  recordAccepted,
  type Accepted,
  type Cipher,
  type DataKey,
  type StepHost,
} from '@litebus/core/internal'
import type { CompleteSteps } from '../../plan/storage.ts'
import { RunEnd } from './run-end.ts'

/** A job with its values in clear text. */
export interface Job extends Omit<OpenedJob, 'accepted'> {
  /** Encrypts what its run stores. */
  readonly key: DataKey | undefined
  /** What the schema has made of its payload at first. */
  readonly accepted: Accepted
}

interface Opening<TTransaction> {
  readonly store: CompleteSteps<TTransaction>
  readonly cipher: Cipher
  readonly lease: Lease
  readonly context: HandlerContext
  /** Undefined for a resumable handler, which records nothing. */
  readonly workflow: { readonly terms: WorkflowTerms; readonly host: StepHost } | undefined
}

/** Opens a job for one run. */
export async function openJob<TTransaction>({
  store,
  cipher,
  lease,
  context,
  workflow,
}: Opening<TTransaction>): Promise<Job | 'busy' | 'leaseLost'> {
  // The key is taken first: a missing one must not fail a step that has had its effects.
  const key = executionOf(context).key ?? (await cipher.keyFor(context.tenantId, 'brief'))
  const payload = workflow?.host.payload.contract.schema && store.lifetime ? workflow.host.payload : undefined
  const acceptedOf = async ({ accepted }: OpenedJob): Promise<Accepted> =>
    JSON.parse(await cipher.decryptText('step', accepted?.value ?? '{}', 'brief')) as Accepted
  /** With `former`, it records the payload, and keeps those defaults. */
  const open = async (former?: Accepted): ReturnType<typeof store.open> => {
    if (workflow === undefined || payload === undefined || former === undefined)
      return store.open(lease, workflow && { terms: workflow.terms })
    const { contract, encoded, message } = payload
    const text = await recordAccepted(contract, encoded, message, former)
      .then((recorded) => JSON.stringify(recorded))
      .catch((error: unknown) => {
        // The caller takes any other error for an outage of the store, and would postpone the job without end.
        throw missingKeyOf(error) === undefined ? RunEnd.failed(error) : error
      })
    const accepted = { version: contract.version, value: key?.encrypt('step', text) ?? text }
    return store.open(lease, { terms: workflow.terms, accepted })
  }
  let job = await open(workflow?.host.hasBegun === false ? {} : undefined)
  // An earlier release has begun the job, an operator has corrected it, or its contract has a new version.
  if (typeof job === 'object' && payload !== undefined && job.accepted?.version !== payload.contract.version)
    job = await open(await acceptedOf(job))
  if (typeof job === 'string') return job
  const accepted = payload === undefined ? {} : await acceptedOf(job)
  return { ...job, key, accepted, steps: await decryptSteps(job.steps, cipher) }
}

/** The steps with their values in clear text. */
export function decryptSteps(steps: readonly StepRecord[], cipher: Cipher): Promise<StepRecord[]> {
  return Promise.all(
    steps.map(async (step) => ({
      ...step,
      value: step.value && (await cipher.decryptText('step', step.value, 'brief')),
    })),
  )
}
