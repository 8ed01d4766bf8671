import type { AnyMessageHandler, Logger } from '@litebus/core'
import { errorFields, createLogThrottle, inFreshContext } from '@litebus/core/adapter'
import { sqlRequestFacts, sqlRequests } from '@litebus/core/internal'
import type { Feature } from '../../background/feature.ts'
import type { BusPlan } from '../../plan/plan.ts'
import type { SqlRequest } from './request-handler.ts'

/** The feature that finds calls of `enqueue` without a version. */
export interface OmittedVersions<TTransaction> extends Feature<TTransaction> {
  /** Makes the handler of SQL requests report those calls. Other handlers are returned unchanged. */
  watch(handler: AnyMessageHandler<TTransaction>): AnyMessageHandler<TTransaction>
}

/** Notes the version of each contract in `fromSql` for `enqueue`, and the calls that omit it for `doctor`. */
export function reportOmittedVersions<TTransaction>(
  { options: { fromSql = [], clock, sendOnly }, storage: { streams: notes } }: BusPlan<TTransaction>,
  logger: Logger,
): OmittedVersions<TTransaction> | undefined {
  if (fromSql.length === 0 || sendOnly) return undefined
  const versions = new Map(
    fromSql
      .toSorted((a, b) => a.version - b.version)
      .map(({ name, version }) => [sqlRequests.prefix + name, version]),
  )
  const throttle = createLogThrottle(clock, 60_000)
  const report = (stream: string, value: number): void => {
    const count = throttle(stream)
    if (count === 0) return
    logger.warn(
      'enqueue was called without a version, so its payload is read as version 1: pass the version',
      {
        contractName: stream.slice(sqlRequests.prefix.length),
        count,
      },
    )
    // Not awaited: the transaction of the request may have the last connection.
    inFreshContext(async () => notes.set({ stream, fact: sqlRequestFacts.omittedVersion, value })).catch(
      () => undefined,
    )
  }
  return {
    async onOpen() {
      try {
        for (const [stream, value] of versions)
          await notes.set({ stream, fact: sqlRequestFacts.version, value })
      } catch (error) {
        logger.warn(
          'the versions in fromSql cannot be recorded: until the next start, enqueue may not warn of an omitted version',
          errorFields(error),
        )
      }
    },
    watch(handler) {
      const { name } = handler.contract
      const version = versions.get(name) ?? 1
      if (version === 1) return handler
      return {
        ...handler,
        handle(request, context) {
          if ((request as SqlRequest).lacksVersion === true) report(name, version)
          return handler.handle(request, context)
        },
      }
    },
  }
}
