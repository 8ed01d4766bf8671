import { noTelemetry, type LogFields } from '@litebus/core'
import {
  errorFields,
  isolateLogger,
  isolateTelemetry,
  runRetentionLoop,
  type RetentionLoopOptions,
} from '@litebus/core/adapter'
import type { HostedPart } from '@litebus/host'
import type { BusPlan } from '../plan.ts'

interface Loop extends Pick<RetentionLoopOptions, 'retention' | 'run'> {
  /** Identifies the loop in warnings. */
  readonly fields?: LogFields
}

/** A part that runs retention loops on the inbox until it stops. */
export function retentionPart<TTransaction>(
  name: string,
  { options: { clock, logger, telemetry = noTelemetry }, storage }: BusPlan<TTransaction>,
  loops: readonly Loop[],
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
