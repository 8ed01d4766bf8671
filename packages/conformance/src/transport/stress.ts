import type { BoundCase } from '../frame/suite.ts'

const copies = 3

/** Runs three copies of a case concurrently, each with its own fixture, so that their faults stay isolated. */
export function stressed(entry: BoundCase): BoundCase {
  return {
    title: `${entry.title}, ${String(copies)} times at once`,
    timeoutMs: entry.timeoutMs * copies,
    run: async () => {
      await Promise.all(Array.from({ length: copies }, () => entry.run()))
    },
  }
}
