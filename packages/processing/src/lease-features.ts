import type { LeaseFeature, LeaseRequest } from '@litebus/core/adapter'
import { defaultGroup } from '@litebus/core/internal'

type Features = Pick<LeaseRequest, LeaseFeature>

/** The lease features that a processor's options use. */
export function leaseFeaturesOf({
  group = defaultGroup,
  globalConcurrency,
  rateLimit,
  fairTenants,
}: Features): Features {
  return {
    ...(group === defaultGroup ? {} : { group }),
    ...(globalConcurrency === undefined ? {} : { globalConcurrency }),
    ...(rateLimit === undefined ? {} : { rateLimit }),
    ...(fairTenants === true ? { fairTenants } : {}),
  }
}
