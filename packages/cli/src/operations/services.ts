import { silentLogger } from '@litebus/core'
import { flagOf, installationsOf, placeOf, type Installation } from '../catalog.ts'
import { printableUrl } from '../command-line.ts'
import { isMysqlUrl, selectorOf } from '../database-url.ts'
import { Locator } from '../locator.ts'
import { notInstalled } from '../on-demand.ts'
import { readSettings, type Settings } from '../settings.ts'
import { openMysql, openPostgres } from '../storages.ts'
import type { Invocation, Service } from './invocation.ts'
import { openOperations } from './options.ts'

/** Opens the services of the selected database, and of those that the config files name. `opened` closes them. */
export async function openServices(
  { settings, scope, terminal }: Invocation<unknown>,
  configs: readonly string[],
  opened: AsyncDisposableStack,
): Promise<ReadonlyMap<string, Service>> {
  const sources = [{ settings, scope }]
  const locator = opened.use(new Locator(terminal))
  for (const config of configs) {
    const other = await locator.locate(await readSettings({ config }, { ...terminal, env: {} }))
    // In a suggested command, the variable would override the file.
    const database =
      Boolean(terminal.env['LITEBUS_DATABASE_URL']) &&
      other.exported === undefined &&
      printableUrl(other.database ?? '')
    sources.push({ settings: other, scope: { database, config } })
  }
  const services = new Map<string, Service>()
  const seen = new Set<string>()
  for (const source of sources) {
    for (const { place, service, storage } of await openInstallations(source.settings, opened)) {
      const located: Settings = { ...source.settings, [selectorOf(source.settings.database)]: place }
      const { database, exported, schema, tablePrefix } = located
      const location = JSON.stringify([database, schema, tablePrefix])
      if (exported === undefined && seen.has(location)) continue
      seen.add(location)
      const name = service ?? place
      const selection = { service, [flagOf(source.settings)]: service === undefined && place }
      services.set(services.has(name) ? `${name} (${String(services.size + 1)})` : name, {
        storage,
        operations: await openOperations({ storage, settings: source.settings }),
        scope: { ...source.scope, ...(exported === undefined && selection) },
      })
    }
  }
  return services
}

type OpenInstallation = Installation & Pick<Service, 'storage'>

/**
 * Opens all services of a database, or the selected one if none is found. They share their connections, so that their
 * number does not exhaust the server.
 */
async function openInstallations(
  settings: Settings,
  opened: AsyncDisposableStack,
): Promise<readonly OpenInstallation[]> {
  const { database, exported } = settings
  const selected = { place: placeOf(settings), service: settings.service }
  if (exported !== undefined) return [{ ...selected, storage: exported }]
  if (isMysqlUrl(database)) {
    const storage = opened.use(await openMysql(settings))
    const found = await storage.installations().catch(() => [])
    return found.length === 0
      ? [{ ...selected, storage }]
      : found.map(({ tablePrefix: place, ...installation }) => ({ ...installation, place }))
  }
  const { default: pg } = await import('pg').catch(notInstalled('pg'))
  const pool = new pg.Pool({ connectionString: database, max: 4, connectionTimeoutMillis: 10_000 })
  pool.on('error', () => undefined)
  opened.defer(() => pool.end())
  const found = await installationsOf(settings)
  const opening = (found.length === 0 ? [selected] : found).map(async (installation) => {
    const storage = await openPostgres({ ...settings, schema: installation.place }, silentLogger, pool)
    return { ...installation, storage: opened.use(storage) }
  })
  return Promise.all(opening)
}
