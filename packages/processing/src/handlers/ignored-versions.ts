import type { MessageContract } from '@litebus/core'
import { optional, type DefaultedRule } from '@litebus/core/adapter'
import { readableVersions } from './readable-versions.ts'

/** One version of a contract. */
export type ContractVersion = Pick<MessageContract<unknown>, 'name' | 'version'>

/** The rule of an option that lists contract versions. */
export const versionListRule: DefaultedRule = optional.that(
  optional.kind('list?', []),
  (list: readonly (Partial<ContractVersion> | null | undefined)[]) =>
    list.every((one) => typeof one?.name === 'string' && Number.isInteger(one.version)),
  'to be a list of contracts or { name, version }',
)

/** The entries whose contract is handled, but whose version has no handler or upcaster. */
export function unreadVersions(
  list: readonly ContractVersion[],
  handled: readonly MessageContract<unknown>[],
): ContractVersion[] {
  return list.filter((entry) => {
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
