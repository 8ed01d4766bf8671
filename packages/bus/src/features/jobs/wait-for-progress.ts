import { ArgumentError, type Job, type JobOutcome, type JobStatus } from '@litebus/core'

/**
 * The key under which `waitForProgress` passes its condition in the options of `wait`. It is no public
 * option, because the result type of `wait` has no unfinished states.
 */
export const untilKey: unique symbol = Symbol.for('litebus.untilProgress')

/** The options of `wait`. */
export type WaitOptions = Parameters<Job<unknown>['wait']>[0] & {
  readonly [untilKey]?: (progress: unknown) => boolean
}

/**
 * Like `job.wait`, but also returns the status of an unfinished job as soon as its progress meets the
 * condition `until`. Only the latest progress is checked, and values can be skipped, so the condition should
 * also hold for later values.
 */
export async function waitForProgress<TResult>(
  job: Job<TResult>,
  until: (progress: unknown) => boolean,
  options: { readonly timeoutMs: number; readonly signal?: AbortSignal },
): Promise<JobStatus<TResult> | JobOutcome<TResult>> {
  if (typeof until !== 'function')
    throw new ArgumentError(
      `expected a condition for the progress, found ${typeof until}; pass () => true to accept any`,
    )
  const limits: WaitOptions = { ...options, [untilKey]: until }
  return job.wait(limits)
}
