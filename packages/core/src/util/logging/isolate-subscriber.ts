import { errorFields } from '../../api/errors/error-type.ts'
import { ignoreRejection } from '../time/ignore-rejection.ts'
import type { Logger } from '../../ports/runtime/logger.ts'
import type { SubscribeOptions } from '../../ports/transport/transport.ts'

/** The callbacks of a subscribe request, without its settings. */
export type SubscriberEvents = Required<Pick<SubscribeOptions, 'onFailure' | 'onRevoked' | 'onStateChange'>>

/**
 * Wraps a subscriber's callbacks for a transport: throws and rejections are logged, and the subscription continues.
 * Transports call them without awaiting them, so an uncaught error would end the process.
 */
export function isolateSubscriber(request: SubscribeOptions, logger: Logger): SubscriberEvents {
  const guarded = (callback: string, call: () => unknown): void => {
    const report = (error: unknown): void => {
      const { source } = request
      logger.error('a callback of a subscriber threw', { source, callback, ...errorFields(error) })
    }
    try {
      ignoreRejection(call(), report)
    } catch (error) {
      report(error)
    }
  }
  return {
    onFailure(error) {
      guarded('onFailure', () => request.onFailure?.(error))
    },
    onRevoked() {
      guarded('onRevoked', () => request.onRevoked?.())
    },
    onStateChange(state) {
      guarded('onStateChange', () => request.onStateChange?.(state))
    },
  }
}
