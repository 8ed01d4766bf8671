import type { LeaseFeature, LeaseRequest, ProcessorLimits } from '@litebus/core/adapter'
import { defaultGroup, type CompleteStore } from '@litebus/core/internal'
import type { Dispatcher } from './dispatcher.ts'

type Features = Pick<LeaseRequest, LeaseFeature | 'tenantLimits'>

/** What the dispatcher handles, if the store can filter by it. Otherwise every message is leased. */
export function handledFilterOf({
  store,
  dispatcher,
}: {
  readonly store: Pick<CompleteStore, 'leaseFeatures'>
  readonly dispatcher: Dispatcher
}): Dispatcher['handles'] {
  return store.leaseFeatures.handles === true ? dispatcher.handles : undefined
}

/** The lease features that a processor's options use. */
export function leaseFeaturesOf({
  group = defaultGroup,
  globalConcurrency,
  rateLimit,
  tenantLimits,
  fairTenants,
}: Pick<Features, 'group' | 'fairTenants'> & Omit<ProcessorLimits, 'concurrency'>): Features {
  return {
    ...(group === defaultGroup ? {} : { group }),
    ...(globalConcurrency === undefined ? {} : { globalConcurrency }),
    ...(rateLimit === undefined ? {} : { rateLimit }),
    ...(tenantLimits === undefined ? {} : { tenantLimits }),
    ...(fairTenants === true ? { fairTenants } : {}),
  }
}
