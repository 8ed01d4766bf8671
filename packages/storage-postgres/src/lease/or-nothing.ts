/**
 * Awaits a later step of a lease call. With `hasLeased`, a failure returns undefined: otherwise the rows of the earlier
 * step would stay leased and unhandled until they expire. The error soon surfaces, since the steps alternate in running
 * first.
 */
export async function orNothing<T>(step: Promise<T>, hasLeased: boolean): Promise<T | undefined> {
  try {
    return await step
  } catch (error) {
    if (hasLeased) return undefined
    throw error
  }
}
