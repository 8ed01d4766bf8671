import { addressedPrefix } from '../../transport-kit/wire/addressed-name.ts'
import { optional, type DefaultedRule } from '../../util/options/option-rules.ts'
import type { MessageContract } from './message-contract.ts'
import { readableVersions } from './readable-versions.ts'

/** One version of a contract. */
export type ContractVersion = Pick<MessageContract<unknown>, 'name' | 'version'>

/**
 * Contracts that a service receives but does not handle: names or contracts, or a test of the name. If another version of
 * a listed contract is handled, only the listed version is ignored.
 */
export type IgnoredContracts =
  | readonly (string | { readonly name: string } | { readonly name: string; readonly version: number })[]
  | ((name: string) => boolean)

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

/** Returns a test of contract names. The name of a handled contract never matches, and a replay for another service always does. */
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

/** The entries that stand for one version: their contract is handled, but no handler or upcaster reads that version. */
export function ignoredVersions(
  ignore: IgnoredContracts,
  handled: readonly MessageContract<unknown>[],
): ContractVersion[] {
  if (typeof ignore === 'function') return []
  return ignore.filter((entry): entry is ContractVersion => {
    if (typeof entry === 'string' || !('version' in entry)) return false
    const readable = readableVersions(handled.filter(({ name }) => name === entry.name))
    return readable.length > 0 && !readable.some(({ versions }) => versions?.includes(entry.version))
  })
}

/** Whether a list has the contract version of a message. */
export function hasVersionOf(
  list: readonly ContractVersion[],
  message: { readonly contractName: string; readonly contractVersion: number },
): boolean {
  return list.some(
    ({ name, version }) => name === message.contractName && version === message.contractVersion,
  )
}
