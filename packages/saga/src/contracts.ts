/* The contracts that a saga has besides those of its steps. */
import { defineContract, failureOf, type MessageContract } from '@litebus/core'
import { validate } from '@litebus/core/adapter'
import { sagaPrefix, type JobReport } from '@litebus/core/internal'
import type { JobEnd } from './types.ts'

/** A message of an instance to itself. It counts only while the instance has its token. */
export interface Signal {
  readonly key: string
  readonly token: string
  /** Absent: all kept messages have had their turn. */
  readonly timeout?: string
}

/** The message that a store appends when a job ends. */
export type Report = JobReport & { readonly message: unknown }

/** The timeout of a waiting instance. No other has a dot in its name. */
export const startTimeout = 'litebus.start'

/** The contract of a saga's signals. */
export function signalsOf(saga: string): MessageContract<Signal> {
  return defineContract({ name: sagaPrefix + saga, version: 1 })
}

/** Like the contract of a failure, it upcasts and validates the job's payload. */
export function reportsOf(saga: string, job: MessageContract<unknown>): MessageContract<unknown> {
  return defineContract({ ...failureOf(job), name: `${sagaPrefix}${saga}:${job.name}` })
}

/** @throws PayloadError if the job's contract refuses the result. */
export async function endOf(
  { name, version, result: schema = true }: MessageContract<unknown>,
  { messageId: id, message, result, failure }: Report,
): Promise<JobEnd<unknown, unknown>> {
  if (failure !== undefined) return { id, message, state: 'failed', failure }
  if (result === undefined) return { id, message, state: 'cancelled' }
  const value: unknown = result === '' ? undefined : JSON.parse(result)
  return {
    id,
    message,
    state: 'succeeded',
    result: schema === true ? value : await validate({ name, version, schema }, value),
  }
}
