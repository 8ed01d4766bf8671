import type { ActionClaims } from '@litebus/core/adapter'
import type { FanOut, Reach } from './fan-out.ts'
import { listAt } from './service-state.ts'

/**
 * The ids of actions are kept at home, or in the only partition of a view. A change of limits has to reach the other partitions
 * even while that one is unavailable. It then goes on without a claim, which is harmless, since a repeat sets the same values.
 */
export function combineClaims(
  stores: FanOut<ActionClaims>,
  { partitions, only, isStrict }: Reach,
): ActionClaims {
  const keeper = only ?? partitions.home
  const ask = async <T>(call: (claims: ActionClaims) => Promise<T>): Promise<T | undefined> =>
    (
      await (isStrict
        ? stores.within(keeper).all(call)
        : listAt(keeper, stores, async (one) => [await call(one)]))
    )[0]
  return {
    claim: async (...given) => (await ask((claims) => claims.claim(...given))) ?? 'known',
    release: (...given) => ask((claims) => claims.release(...given)),
    effectsOf: (actionId) => ask((claims) => claims.effectsOf(actionId)),
  }
}
