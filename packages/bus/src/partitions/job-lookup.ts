import type { Job, JobEvent } from '@litebus/core'

/** A job whose handle each call looks up. `sample` is a handle of the same job in any partition, and only checks arguments. */
export function jobIn<TResult>(sample: Job<TResult>, find: () => Promise<Job<TResult>>): Job<TResult> {
  return {
    status: async () => (await find()).status(),
    cancel: async () => (await find()).cancel(),
    wait: async (limits) => (await find()).wait(limits),
    retry: async (options) => (await find()).retry(options),
    watch(options) {
      sample.watch(options)
      return {
        [Symbol.asyncIterator]() {
          let events: Promise<AsyncIterator<JobEvent<TResult>>> | undefined
          return {
            next: async () =>
              (await (events ??= find().then((job) => job.watch(options)[Symbol.asyncIterator]()))).next(),
            return: async () => (await events)?.return?.() ?? { done: true, value: undefined },
          }
        },
      }
    },
  }
}

/** A job whose partition is unknown, given its handle in each. The partition that has it answers, even if others are down. */
export function jobAmong<TResult>(sample: Job<TResult>, handles: readonly Job<TResult>[]): Job<TResult> {
  const isKnown = ({ state }: { readonly state: string }): boolean => state !== 'unknown'
  const find = async (): Promise<Job<TResult>> => {
    const answers = handles.map(async (job) => ({ job, state: (await job.status()).state }))
    return (await firstFound(answers, isKnown)).job
  }
  return {
    ...jobIn(sample, find),
    status: () =>
      firstFound(
        handles.map((job) => job.status()),
        isKnown,
      ),
    cancel: () =>
      firstFound(
        handles.map((job) => job.cancel()),
        (outcome) => outcome !== 'notFound',
      ),
    async wait(limits) {
      const answered = new AbortController()
      // Each handle reports invalid limits.
      const { signal: given = answered.signal } = Object(limits) as Partial<typeof limits>
      const signal = AbortSignal.any([answered.signal, given])
      try {
        return await firstFound(
          handles.map((job) => job.wait({ ...limits, signal })),
          isKnown,
        )
      } finally {
        answered.abort()
      }
    },
  }
}

/** Without a find, any failure is thrown: its partition may have the job. */
async function firstFound<T>(answers: readonly Promise<T>[], isFound: (answer: T) => boolean): Promise<T> {
  const found = Promise.withResolvers<T>()
  const ended = Promise.allSettled(
    answers.map(async (pending) => {
      const answer = await pending
      if (isFound(answer)) found.resolve(answer)
    }),
  )
  return Promise.race([
    found.promise,
    ended.then(() => Promise.all(answers)).then(() => Promise.race(answers)),
  ])
}
