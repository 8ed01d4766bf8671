import { isolateLogger } from '@litebus/core/adapter'
import { isJob, readableVersions } from '@litebus/core/internal'
import type { Feature } from '../../feature.ts'
import type { BusPlan } from '../../plan.ts'

/** Tells operators which versions an instance ignores, and which versions of results it reads. */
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

/** Warns of options under which an event can be handled once in each version. */
export function warnOfVersions<TTransaction>({ options, groups }: BusPlan<TTransaction>): void {
  const logger = isolateLogger(options.logger)
  for (const [contractName, { length }] of Map.groupBy(options.publishes, ({ name }) => name))
    if (length > 1)
      logger.warn(
        'publishes has several versions of a contract: publish each event in one version, or have each subscriber read one and list the others in ignore',
        { contractName },
      )
  for (const { name: group, handlers, ignoreEntries } of groups) {
    const readable = readableVersions(handlers.map(({ contract }) => contract))
    for (const { name, version = 0 } of ignoreEntries.filter((entry) => typeof entry !== 'string'))
      if (readable.some((one) => one.name === name && one.versions?.slice(1).includes(version)))
        logger.warn(
          'a version in ignore is still handled, because it has an upcaster: remove one of the two',
          {
            contractName: name,
            contractVersion: version,
            group,
          },
        )
  }
}
