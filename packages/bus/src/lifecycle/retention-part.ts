import { noTelemetry, type LogFields, type MessageStore } from '@litebus/core'
import {
  errorFields,
  isolateLogger,
  isolateTelemetry,
  runRetentionLoop,
  type RetentionLoopOptions,
} from '@litebus/core/adapter'
import type { HostedPart } from '@litebus/host'
import type { BusPlan } from '../plan.ts'
import type { Chore } from './housekeeping.ts'

/** One kind of data that expires. */
export interface RetentionLoop extends Pick<RetentionLoopOptions, 'retention' | 'run' | 'chore'> {
  /** Identifies the loop in warnings. */
  readonly fields?: LogFields
}

const batchSize = 1000

/** The retention of a whole inbox or outbox. */
export function storeLoop(
  store: Pick<MessageStore, 'runRetention'>,
  retention: RetentionLoop['retention'],
): RetentionLoop {
  return {
    retention,
    async run(request) {
      const { payloads, identities } = await store.runRetention(request)
      return Math.max(payloads, identities)
    },
  }
}

/** The work of retention loops, for `drain`. */
export function retentionChores(loops: readonly RetentionLoop[]): Chore[] {
  return loops.flatMap(({ retention = false, run }) => {
    if (retention === false) return []
    const request = { ...(retention === true ? {} : retention), limit: batchSize }
    return async () => (await run(request)) >= batchSize
  })
}

/** A part that runs retention loops until it stops. */
export function retentionPart<TTransaction>(
  name: string,
  { options: { clock, logger, telemetry = noTelemetry }, storage }: BusPlan<TTransaction>,
  loops: readonly RetentionLoop[],
): HostedPart {
  const stopping = new AbortController()
  return {
    name,
    start() {
      for (const { fields, ...loop } of loops)
        void runRetentionLoop({
          ...loop,
          store: storage.inbox,
          clock,
          telemetry: isolateTelemetry(telemetry),
          signal: stopping.signal,
          random: Math.random,
          warn: () => undefined,
          onError(error) {
            if (!stopping.signal.aborted)
              isolateLogger(logger).warn('retention has failed: trying again', {
                ...fields,
                ...errorFields(error),
              })
          },
        })
    },
    stop() {
      stopping.abort()
    },
  }
}
