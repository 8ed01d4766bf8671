import type { Finding } from '../ports/instance-registry.ts'
import type { LiveInstance } from '../ports/operations-store.ts'
import type { Situation } from '../store-kit/stalls/situation.ts'
import { pausedContractsOf } from '../store-kit/stores/control-log.ts'

/** Finds relays of version 1.1, which stop publishing a contract even if only its handling is paused. */
export function checkPublishing(
  pauses: Situation['pauses'],
  instances: readonly LiveInstance[],
): readonly Finding[] {
  return pausedContractsOf(pauses.filter(({ publishing }) => publishing === 'continue')).flatMap(
    (contract): Finding[] => {
      const holder = instances.find(({ processors = [] }) =>
        processors.some((one) => one.axis === 'outbox' && one.pausedContracts?.includes(contract)),
      )
      if (holder === undefined) return []
      return [
        {
          check: 'workers',
          severity: 'error',
          problem: `Only the handling of ${contract} is paused, but ${holder.host ?? holder.id} has also stopped publishing it.`,
          remedy:
            'Update LiteBus there. Until then, resume the contract, and pause its handler group instead.',
        },
      ]
    },
  )
}
