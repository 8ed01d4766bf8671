/*
 * Helpers that the LiteBus packages share. They are not meant for applications or third-party adapters. Packages of
 * different versions share one core, so names are only added within a major version.
 */
import './node-version.ts'

export { createLogThrottle, type LogThrottle } from './logging/log-throttle.ts'
export {
  createPublishCall,
  PendingPublish,
  type PublishCall,
  type PublishCallOptions,
} from './publishing/publish-call.ts'
export { collectOutcomes } from './publishing/publish-in-key-order.ts'
export { withTimeout, withTimeoutOr, type Timeout } from './time/with-timeout.ts'
