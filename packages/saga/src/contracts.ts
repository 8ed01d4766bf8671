/* The contracts that a saga has besides those of its steps. */
import { defineContract, failureOf, isLiteBusError, type MessageContract } from '@litebus/core'
import { createContractRegistry, sagaPrefix, type JobReport } from '@litebus/core/internal'
import { decodeResult } from '@litebus/processing/internal'
import type { JobEnd } from './types.ts'

/** A message of an instance to itself. It counts only while the instance has its token. */
export interface Signal {
  readonly key: string
  readonly token: string
  /** Absent: all kept messages have had their turn. */
  readonly timeout?: string
}

/** The message that a store appends when a job ends. */
export type Report = JobReport & { readonly message: Uint8Array }

/** The timeout of a waiting instance. No other has a dot in its name. */
export const startTimeout = 'litebus.start'

/** The contract of a saga's signals. */
export function signalsOf(saga: string): MessageContract<Signal> {
  return defineContract({ name: sagaPrefix + saga, version: 1 })
}

/** Like the contract of a failure, but it leaves the job's payload as bytes: that may be why the job has failed. */
export function reportsOf(saga: string, job: MessageContract<unknown>): MessageContract<unknown> {
  const same = <T>(value: T): T => value
  const bytes = defineContract<Uint8Array>({
    name: job.name,
    version: job.version,
    upcast: Object.fromEntries(Object.keys(job.upcast ?? {}).map((from) => [from, same])),
    serializer: { contentType: 'application/octet-stream', serialize: same<Uint8Array>, deserialize: same },
  })
  return defineContract({ ...failureOf(bytes), name: `${sagaPrefix}${saga}:${job.name}` })
}

/** @throws PayloadError if the job's contract refuses the payload or result of a job that has succeeded. */
export async function endOf(
  job: MessageContract<unknown>,
  { messageId: id, message: body, result, resultVersion, failure }: Report,
  sentVersion: number,
): Promise<JobEnd<unknown, unknown>> {
  const { message } = await createContractRegistry([job])
    .decode(job.name, sentVersion, body)
    .catch((error: unknown) => {
      if (result !== undefined || !isLiteBusError(error, 'PAYLOAD_INVALID')) throw error
      return { message: undefined }
    })
  if (failure !== undefined) return { id, message, state: 'failed', failure }
  if (result === undefined) return { id, message, state: 'cancelled' }
  try {
    return {
      id,
      message,
      state: 'succeeded',
      result: await decodeResult(job, result, resultVersion ?? sentVersion),
    }
  } catch (error) {
    if (result !== '' || !isLiteBusError(error, 'PAYLOAD_INVALID')) throw error
    return { id, message, state: 'failed', failure: { category: 'VALIDATION', code: 'RESULT_MISSING' } }
  }
}
