import type {
  ControlLog,
  InstanceRegistry,
  Listed,
  ListRange,
  OperationsStore,
  TimerStore,
} from '@litebus/core/adapter'
import type { ConformanceCase } from '../frame/suite.ts'
import type { StorePair } from '../store/store-fixture.ts'

/** The fixture of the operations suite: a fresh, empty storage. */
export interface OperationsFixture extends StorePair {
  /** Its queries. */
  readonly operations: OperationsStore
  /** Its pauses. */
  readonly control: ControlLog
  /** Its running buses. */
  readonly instances: InstanceRegistry
  /** Its timers. */
  readonly timers: TimerStore
  /** Lets this much time pass for the store: advances an injected clock, or waits. */
  readonly pass: (ms: number) => Promise<void>
}

/** One case of the operations suite. */
export type OperationsCase = ConformanceCase<OperationsFixture, object>

/** Reads a list two items at a time, so that every case also checks positions. */
export async function readAll<T>(list: (range: ListRange) => Promise<readonly Listed<T>[]>): Promise<T[]> {
  const all: Listed<T>[] = []
  // The bound ends the loop if a store repeats a page.
  while (all.length < 100) {
    const page = await list({ limit: 2, after: all.at(-1)?.position })
    all.push(...page)
    if (page.length !== 2) break
  }
  return all.map(({ item }) => item)
}
