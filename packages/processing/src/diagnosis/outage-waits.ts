import type { MessageSummary, StepRecord } from '@litebus/core/adapter'
import { defaultAttempts, isOutage } from '@litebus/core/internal'

/** Says that a message, or the step at which it stands, has failed ten times or more, and last because of an outage. */
export function outageWaitOf(
  { state, attempts, failures, dueAt, step }: MessageSummary,
  steps: readonly StepRecord[],
): string | undefined {
  const describe = (subject: string, count: number, code: string | undefined, until: Date | undefined) =>
    count < defaultAttempts.usual || until === undefined
      ? undefined
      : `${subject} is waiting out an outage until ${until.toISOString()}, when it gets its attempt ${String(count + 1)}. The last one failed with ${String(code)}.`
  const failure = failures.at(-1)
  if (state === 'retryScheduled' && failure !== undefined && isOutage(failure))
    return describe('It', attempts, failure.code, dueAt)
  const record = step?.activity === 'retry' ? steps.find(({ name }) => name === step.name) : undefined
  return record?.attemptLog?.at(-1)?.isOutage === true
    ? describe(`Its step "${record.name}"`, record.attempts ?? 0, record.failureCode, step?.until)
    : undefined
}
