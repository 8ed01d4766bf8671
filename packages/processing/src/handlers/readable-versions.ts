import type { MessageContract } from '@litebus/core'
import type { ContractSelector } from '@litebus/core/adapter'

/** The versions that a registry of these contracts decodes: their own, and older ones with an unbroken chain of upcasters. */
export function readableVersions(contracts: readonly MessageContract<unknown>[]): ContractSelector[] {
  return contracts.map(({ name, version, upcast }) => {
    const versions = [version]
    // From the next lower contract on, only the upcasters of that one apply.
    const hasOwnContract = (older: number): boolean =>
      contracts.some((other) => other.name === name && other.version === older)
    for (let older = version - 1; upcast?.[older] !== undefined && !hasOwnContract(older); older -= 1)
      versions.push(older)
    return { name, versions }
  })
}
