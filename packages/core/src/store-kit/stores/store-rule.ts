import type { Axis } from '../../api/messages/message-state.ts'
import { optional, required, type DefaultedRule, type PortRule } from '../../util/options/option-rules.ts'

/** The rule of a `store` option that needs the members of `port` and the face of one axis. */
export function storeRule(axis: Axis, port: PortRule): DefaultedRule {
  return optional.checked(required.kind(port), (checks, _name, store: { readonly axis: Axis }) => {
    checks.that(store.axis === axis, `expected the ${axis} face of a store, found the ${store.axis}`)
  })
}
