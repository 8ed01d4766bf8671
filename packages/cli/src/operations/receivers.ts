import { installationsOf, placeOf } from '../catalog.ts'
import { selectorOf } from '../database-url.ts'
import { openStorage } from '../storages.ts'
import type { Settings } from '../settings.ts'

/** The other services of the database that have content from some published messages. Those that cannot be read are left out. */
export async function receiversOf(settings: Settings, ids: readonly string[]): Promise<readonly string[]> {
  const receivers: string[] = []
  for (const { place, service } of await installationsOf(settings).catch(() => [])) {
    if (service === undefined || place === placeOf(settings)) continue
    await using storage = await openStorage({ ...settings, [selectorOf(settings.database)]: place })
    // Any id exceeds a bound of zero, which ends the search.
    const hasAny = await storage.operations.work.trailOf({ ids }, 0).then(
      (trail) => trail === undefined,
      () => false,
    )
    if (hasAny) receivers.push(service)
  }
  return receivers
}
