import { OptionsError, type Logger } from '@litebus/core'
import { adoptableLogger, optional, resolveOptions, type OptionShape } from '@litebus/core/adapter'
import type { MemoryBroker } from './broker/memory-broker.ts'

/** Options of {@link memoryTransport}. */
export interface MemoryTransportOptions {
  /** The broker to connect to. */
  readonly broker: MemoryBroker
  /** How long a publish may wait for capacity, for the broker to unblock, or for its confirm. @defaultValue 30 000 */
  readonly publishTimeoutMs?: number
  /** Maximum message size in bytes, including headers. @defaultValue 16 777 216 */
  readonly maxMessageBytes?: number
  /** Delay before each attempt to reconnect. @defaultValue 0 */
  readonly reconnectDelayMs?: number
  /** How long a cancelled subscription waits for its queue to reappear before it fails. @defaultValue 1000 */
  readonly missingSourceGraceMs?: number
  /** Where log lines go. @defaultValue the logger of the bus, or else the console */
  readonly logger?: Logger
}

/** Options with their defaults filled in. */
export type ResolvedMemoryOptions = Required<MemoryTransportOptions>

const shape: OptionShape<MemoryTransportOptions> = {
  broker: { members: ['declareQueue', 'internals'] },
  publishTimeoutMs: optional.duration(30_000, { min: 1 }),
  maxMessageBytes: optional.integer(16 * 1024 * 1024, { min: 1 }),
  reconnectDelayMs: optional.duration(0),
  missingSourceGraceMs: optional.duration(1000),
  logger: optional.logger,
}

/** Fills in the defaults and reports every fault at once. */
export function resolveMemoryOptions(given: MemoryTransportOptions): ResolvedMemoryOptions {
  const { options, checks } = resolveOptions<MemoryTransportOptions, never>('memoryTransport', given, {
    shape,
  })
  if (checks.faults.length > 0) throw new OptionsError('memoryTransport', checks.faults)
  return { ...options, logger: adoptableLogger(given.logger) }
}
