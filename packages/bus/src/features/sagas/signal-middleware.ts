import type { SagaHost } from '@litebus/core/adapter'
import { sagaPrefix } from '@litebus/core/internal'
import type { SendMiddleware } from '../../plan/bus-options.ts'

type SuspendRole = NonNullable<SagaHost['suspendRole']>

interface SignalMiddleware {
  /** For the sagas of the bus. It remembers the role, so that middleware can run under it. */
  readonly suspendRole: SuspendRole
  readonly adapt: <TTransaction>(middleware: SendMiddleware<TTransaction>) => SendMiddleware<TTransaction>
}

/**
 * Adapts send middleware to a saga's signals, such as timeouts. It can only add headers: under another tenant, key or id, they
 * would miss their instance. It runs under the role of the step, although the saga writes them outside that role.
 */
export function createSignalMiddleware(suspend: SuspendRole): SignalMiddleware {
  const resumers = new WeakMap<object, Awaited<ReturnType<SuspendRole>>>()
  return {
    async suspendRole(transaction) {
      const resume = await suspend(transaction)
      resumers.set(Object(transaction) as object, resume)
      return resume
    },
    adapt: (middleware) => (outgoing, next) => {
      // The writer reports a value that is not a contract.
      const { name } = Object(outgoing.contract) as { readonly name?: unknown }
      if (!String(name).startsWith(sagaPrefix)) return middleware(outgoing, next)
      const write: typeof next = ({ headers } = {}) => next(headers && { headers })
      const { transaction } = outgoing.options
      const enter = resumers.get(transaction as object)
      if (enter === undefined) return middleware(outgoing, write)
      const leave = (): Promise<unknown> => suspend(transaction)
      return between(enter, leave, () =>
        middleware(outgoing, (options) => between(leave, enter, () => write(options))),
      )
    },
  }
}

async function between<T>(
  before: () => Promise<unknown>,
  after: () => Promise<unknown>,
  work: () => Promise<T>,
): Promise<T> {
  await before()
  try {
    return await work()
  } finally {
    // If this fails, the transaction is aborted, and the first error says why.
    await after().catch(() => undefined)
  }
}
