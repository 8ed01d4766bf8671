import { isolateLogger, isJob } from '@litebus/core/internal'
import { readableVersions, unreadVersions, type ContractVersion } from '@litebus/processing/internal'
import type { Feature } from '../../background/feature.ts'
import type { BusPlan } from '../../plan/plan.ts'

/**
 * Adds two lists to the description of an instance, for operators: the contract versions that the instance ignores,
 * and the versions of job results that it can read.
 */
export function createVersions<TTransaction>({
  groups,
  local,
}: BusPlan<TTransaction>): Feature<TTransaction> {
  const ignores = groups.flatMap(({ name: group, ignoredVersions }) =>
    ignoredVersions.map(({ name, version }) => ({ group, name, version })),
  )
  const results = readableVersions(
    local
      .filter(isJob)
      .map(({ name, version, upcastResult = {} }) => ({ name, version, upcast: upcastResult })),
  )
  return { describe: () => ({ ignores, results }) }
}

/**
 * Logs warnings about options that concern contract versions. One warning is for an event that is published in
 * several versions, because a subscriber could handle it once per version. The others are for entries of
 * `ignoreVersions` and `ignore` that have no effect.
 */
export function warnOfVersions<TTransaction>({ options, groups }: BusPlan<TTransaction>): void {
  const logger = isolateLogger(options.logger)
  for (const [contractName, { length }] of Map.groupBy(options.publishes, ({ name }) => name))
    if (length > 1)
      logger.warn(
        'publishes has several versions of a contract: publish each event in one version, or have each subscriber read one and list the others in ignoreVersions',
        { contractName },
      )
  for (const { name: group, handlers, ignoreEntries, listedVersions } of groups) {
    const contracts = handlers.map(({ contract }) => contract)
    const warn = (text: string, entries: readonly ContractVersion[]): void => {
      for (const { name, version } of entries)
        logger.warn(text, { contractName: name, contractVersion: version, group })
    }
    warn(
      'a version in ignoreVersions is still handled, because it has an upcaster: remove one of the two',
      listedVersions.filter(({ name, version }) =>
        readableVersions(contracts).some(
          (one) => one.name === name && one.versions?.slice(1).includes(version),
        ),
      ),
    )
    warn(
      'ignore does not apply to a group that handles the contract, so this version waits: to drop it, list it in ignoreVersions',
      unreadVersions(
        ignoreEntries.filter((one): one is ContractVersion => typeof one !== 'string' && 'version' in one),
        contracts,
      ),
    )
  }
}
