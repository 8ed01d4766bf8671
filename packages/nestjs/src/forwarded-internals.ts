import { busInternalsKey, type BusInternals } from '@litebus/processing/internal'
import type { BusRuntime } from './runtime.ts'

/** The internals of the injectable bus. The CLI uses the first two before the application is initialized. */
export function forwardedInternals(runtime: BusRuntime): BusInternals<BusRuntime['checkWorkflows']> {
  return {
    checkWorkflows: (options) => runtime.checkWorkflows(options),
    sendDrafts: async () => ownInternals(await runtime.preview()).sendDrafts(),
    encryption: () => ownInternals(runtime.bus()).encryption(),
  }
}

/** The module creates its bus itself, so that bus always has internals. */
function ownInternals(bus: object): BusInternals {
  return (bus as { readonly [busInternalsKey]: BusInternals })[busInternalsKey]
}
