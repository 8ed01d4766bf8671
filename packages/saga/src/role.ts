import type { SagaHost } from '@litebus/core/adapter'

/** Runs a step of the application under the role that its middleware has set. */
export type InRole = (step: () => unknown) => unknown

/** Runs the library's work on an instance outside a role that has no access to it. */
export async function outsideRole<T>(
  { suspendRole }: SagaHost,
  transaction: unknown,
  work: (inRole: InRole) => Promise<T>,
): Promise<T> {
  const resume = await suspendRole?.(transaction)
  if (resume === undefined) return work((step) => step())
  try {
    return await work(async (step) => {
      await resume()
      const state = await step()
      await suspendRole?.(transaction)
      return state
    })
  } finally {
    // If this fails, the transaction is aborted, and the first error says why.
    await resume().catch(() => undefined)
  }
}
