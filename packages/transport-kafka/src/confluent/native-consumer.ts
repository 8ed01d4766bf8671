import type { Logger } from '@litebus/core'
import { warnOfMissingInternal } from '@litebus/core/adapter'
import type { ConfluentConsumer } from './client-shape.ts'

interface Position {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

/** The package's `KafkaConsumer`, on which its promise interface is built. */
export interface NativeConsumer {
  on(event: 'data' | 'partition.eof', listener: (position: Position) => void): unknown
  on(event: 'offset.commit', listener: (error?: { readonly message: string }) => void): unknown
  /** From the last fetch, without a request. */
  getWatermarkOffsets(topic: string, partition: number): { readonly lowOffset: number }
}

/** Undefined, with a warning, if the connected consumer has other internals. */
export function nativeConsumerOf(consumer: ConfluentConsumer, logger: Logger): NativeConsumer | undefined {
  const native = (consumer as { _getInternalClient?(): NativeConsumer })._getInternalClient?.()
  if (native === undefined)
    warnOfMissingInternal(logger, {
      sdk: '@confluentinc/kafka-javascript',
      internal: '_getInternalClient',
      effect:
        'offsets are not committed past transaction markers, failed or reordered commits are not repeated, and a late OAUTHBEARER token can end the process',
    })
  return native
}
