import { addressedPrefix } from '../../transport-kit/wire/addressed-name.ts'
import { optional, type DefaultedRule } from '../../util/options/option-rules.ts'

/**
 * Contracts that a service receives but does not handle: a list of names or contracts, or a function that tests a name.
 */
export type IgnoredContracts = readonly (string | { readonly name: string })[] | ((name: string) => boolean)

/** The rule of an `ignore` option. */
export const ignoreRule: DefaultedRule = optional.checked(
  optional.any([]),
  (checks, option, ignore: unknown) => {
    checks.that(
      typeof ignore === 'function' ||
        (Array.isArray(ignore) && ignore.every((entry) => typeof nameOf(entry) === 'string')),
      `expected ${option} to be a list of contracts or contract names, or a function, found ${Array.isArray(ignore) ? 'a list with other entries' : typeof ignore}`,
    )
  },
)

function nameOf(entry: unknown): unknown {
  return typeof entry === 'object' && entry !== null && 'name' in entry ? entry.name : entry
}

/** Returns a test of contract names. A contract that is handled is never ignored, in any version, and a replay for another service always is. */
export function ignoredNames(
  ignore: IgnoredContracts,
  handled: readonly { readonly name: string }[],
): (name: string) => boolean {
  const kept = new Set(handled.map(nameOf))
  // Compare with true: the promise of an asynchronous test is truthy, and would drop every message.
  if (typeof ignore === 'function')
    return (name) =>
      name.startsWith(addressedPrefix) || (!kept.has(name) && (ignore(name) as unknown) === true)
  const listed = new Set(ignore.map(nameOf))
  return (name) => name.startsWith(addressedPrefix) || (listed.has(name) && !kept.has(name))
}
