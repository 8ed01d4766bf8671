import { defineContract, defineJob, reject } from '@litebus/core'
import { defineSaga, type SagaContext, type SagaOptions } from '@litebus/saga'

/** Tells the saga what to do besides noting `text`. */
export interface Note {
  readonly id: string
  readonly text: string
  readonly timeoutMs?: number
  readonly does?: 'clear' | 'complete' | 'sendJob'
}

export const opened = defineContract<Note>({ name: 'opened', version: 1 })
export const noted = defineContract<Note>({ name: 'noted', version: 1 })
export const work = defineJob<string, number>({ name: 'work', version: 1 })

type Options = Partial<SagaOptions<string[], 'due'>> & {
  /** Runs at the end of each step. False rejects it. */
  readonly after?: (text: string, saga: SagaContext<'due'>) => unknown
  /** Further options of the start step. */
  readonly opening?: { readonly restart?: boolean; readonly ignoreEnded?: boolean }
}

/** A saga whose state lists its steps. */
export function journalSaga({ after, opening, ...options }: Options = {}) {
  const key = ({ id }: Note) => id
  async function handle(
    { text, timeoutMs, does }: Omit<Note, 'id'>,
    state: string[],
    saga: SagaContext<'due'>,
  ) {
    if (timeoutMs !== undefined) saga.setTimeout('due', { afterMs: timeoutMs })
    if (does === 'clear') saga.clearTimeout('due')
    if (does === 'complete') saga.complete()
    if (does === 'sendJob') await saga.send(work, text)
    return (await after?.(text, saga)) === false ? reject({ code: 'PLANNED' }) : [...state, text]
  }
  return defineSaga<string[], 'due'>({
    state: defineContract({ name: 'journal', version: 1 }),
    timeouts: { due: (state, saga) => handle({ text: 'due' }, state, saga) },
    steps: ({ start, on, onJob }) => [
      start(opened, { ...opening, key, handle: (note, saga) => handle(note, [], saga) }),
      on(noted, {
        key,
        handle,
        late: ({ text }, state) => [...state, `late ${text}`],
        ...(opening?.restart && { instance: 'asking' }),
      }),
      onJob(work, {
        handle(job, state, saga) {
          const detail = job.state === 'failed' ? job.failure.code : job.state === 'succeeded' && job.result
          return handle({ text: `${String(job.message)} ${String(detail || job.state)}` }, state, saga)
        },
      }),
    ],
    ...options,
  })
}
