import { OptionsError, type Clock } from '@litebus/core'
import { optional, resolveOptions, type OptionShape } from '@litebus/core/adapter'
import { suspectPatienceRule } from '@litebus/core/internal'

/** Options of {@link memoryStorage}. */
export interface MemoryStorageOptions {
  /** Clock of the store; tests pass their own and advance it. @defaultValue the system clock */
  readonly clock?: Clock
  /**
   * Maximum pending rows in the inbox, and likewise in the outbox. Further writes fail with `STORE_UNAVAILABLE`.
   * @defaultValue no limit
   */
  readonly maxPendingRows?: number
  /**
   * Maximum continuous time that other messages wait for suspects (messages that may have crashed a process), in
   * milliseconds; they then get an equal time without suspects. A suspect waits up to half of this time for held
   * messages to finish, then runs alongside them.
   * @defaultValue 5000
   */
  readonly suspectPatienceMs?: number
}

/** Options with their defaults. */
export type ResolvedOptions = Required<MemoryStorageOptions>

const shape: OptionShape<MemoryStorageOptions> = {
  clock: optional.clock,
  maxPendingRows: optional.nullable(optional.integer(Number.MAX_SAFE_INTEGER, { min: 1 })),
  suspectPatienceMs: suspectPatienceRule,
}

/** Fills in the defaults and reports every fault at once. */
export function resolveMemoryOptions(given: MemoryStorageOptions): ResolvedOptions {
  const { options, checks } = resolveOptions<MemoryStorageOptions, never>('memoryStorage', given, { shape })
  if (checks.faults.length > 0) throw new OptionsError('memoryStorage', checks.faults)
  return options
}
