import { OptionsError } from '@litebus/core'
import {
  shareAbsence,
  type PartitionRecord,
  type ServiceClaim,
  type ServiceProfile,
} from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import { UnboundPartitionError } from '../partition/binding.ts'
import { forwardTo } from './forward-to.ts'
import { recordOwner, usesUnnamed, verifyOwner } from './ownership.ts'
import type { Names } from '../sql/names.ts'
import type { PostgresStorage } from '../storage-type.ts'

/** The two places in which a service can have its tables. They are the same if the application has chosen the names. */
interface Places {
  readonly database: Database
  readonly pool: object
  /** The storage as the application has created it. */
  readonly storage: PostgresStorage
  readonly names: Names
  /** The storage in the schema that is named after the service. */
  readonly own: PostgresStorage
  readonly ownNames: Names
}

/** Creates the storage that `forService` returns. */
export function serviceStorage(
  profile: ServiceProfile,
  { database, pool, storage, names, own, ownNames }: Places,
): PostgresStorage & { readonly claim: ServiceClaim } {
  // `current` is the storage to which all calls are forwarded. It starts as `own`, which uses the schema
  // `litebus_<service>`. `locate` switches it to the default schema if the service stored messages there
  // before it had a name. For such a service, `litebus_<service>` does not exist, so a call that is made
  // before `locate` fails instead of writing to the wrong schema.
  let current = own
  const forwarded = forwardTo(() => current)
  shareAbsence(pool, [forwarded.inbox, forwarded.outbox, forwarded.schema])
  forwarded.inbox.recordedBy = forwarded.outbox.recordedBy = (recorder) => {
    for (const { inbox } of [own, storage]) inbox.recordedBy(recorder)
  }
  let bound: Parameters<PartitionRecord['bind']> | undefined
  const bind: PartitionRecord['bind'] = (...given) => current.inbox.partition?.bind(...(bound = given))
  Object.assign(forwarded.inbox.partition ?? {}, { bind })
  const closeBoth = (): Promise<void> => own.close().finally(() => storage.close())
  const claim: ServiceClaim = {
    async locate() {
      if (own !== storage && (await usesUnnamed(database, { unnamed: names, own: ownNames }, profile)))
        current = storage
      if (bound !== undefined) bind(...bound)
    },
    async record() {
      await current.inbox.probe().catch((error: unknown) => {
        // An `UnboundPartitionError` is a `StoreUnavailableError`, so `start` would wait and retry. It is converted
        // to an `OptionsError`, so that `start` fails instead.
        throw error instanceof UnboundPartitionError ? new OptionsError('bus', [error.message]) : error
      })
      await recordOwner(database, current === own ? ownNames : names, profile.service)
    },
    verify: () => verifyOwner(database, current === own ? ownNames : names, profile.service),
  }
  return { ...forwarded, claim, close: closeBoth, [Symbol.asyncDispose]: closeBoth }
}
