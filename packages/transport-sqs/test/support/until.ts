import { eventually } from '../../../../integration-tests/support/services/eventually.ts'

/** Waits until a condition holds. */
export async function until(expectation: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  await eventually(
    async () => {
      if (!(await holds())) throw new Error('not yet')
    },
    { expectation, timeoutMs: 15_000, intervalMs: 5 },
  )
}
