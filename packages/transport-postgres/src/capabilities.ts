import { plainQueue } from '@litebus/core/adapter'
import type { PipelinedCapabilities } from '@litebus/core/internal'
import type { ResolvedOptions } from './options.ts'
import { isDeadQueue } from './rows.ts'

/** A statement of a publish takes no further message once it has this many rows or bytes. */
export const statementLimits = { rows: 1000, bytes: 8_388_608 } as const

/** The rows of one key that a reader with a fixed `maxInFlight` leases together. */
export const keyRunLength = 10

/** What a queue or stream can do. It has no `sessions`: one reader holds a key, but gets several of its messages at once. */
export function capabilitiesOf({ maxMessageBytes }: ResolvedOptions, name: string): PipelinedCapabilities {
  const isLive = !isDeadQueue(name)
  return {
    ...plainQueue,
    orderedStream: isLive,
    pipelinedAcks: true,
    nativeDeadLetter: isLive,
    deliveryCount: true,
    maxHoldMs: Number.POSITIVE_INFINITY,
    keyRunLength,
    batchPublish: true,
    maxBatchMessages: statementLimits.rows,
    maxBatchBytes: Math.max(statementLimits.bytes, maxMessageBytes),
    maxMessageBytes,
  }
}
