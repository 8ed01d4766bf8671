import { silentLogger } from '@litebus/core'
import { createServiceOperations } from '@litebus/operations'
import { postgresStorageDefaults } from '@litebus/storage-postgres'
import { Pool } from 'pg'
import { installationsOf } from '../catalog.ts'
import { printableUrl } from '../command-line.ts'
import { openDatabase } from '../connections.ts'
import { loadEncryption } from '../load-encryption.ts'
import { Locator } from '../locator.ts'
import { readSettings } from '../settings.ts'
import type { Invocation, Service } from './invocation.ts'

type Closers = (() => Promise<void>)[]

/** Runs `work` with the services of the selected database, and of those that the config files name. */
export async function withServices<T>(
  invocation: Invocation<unknown>,
  configs: readonly string[],
  work: (services: ReadonlyMap<string, Service>) => Promise<T>,
): Promise<T> {
  const closers: Closers = []
  try {
    return await work(await openServices(invocation, configs, closers))
  } finally {
    for (const close of closers.reverse()) await close()
  }
}

/** Opens all services of each database. They share a pool, so that their number does not exhaust the server. */
async function openServices(
  { settings, scope, terminal }: Invocation<unknown>,
  configs: readonly string[],
  closers: Closers,
): Promise<ReadonlyMap<string, Service>> {
  const sources = [{ settings, scope }]
  const locator = new Locator(terminal)
  closers.push(() => locator[Symbol.asyncDispose]())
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
    const {
      database,
      exported,
      tablePrefix,
      service: selected,
      schema: own = postgresStorageDefaults.schema,
    } = source.settings
    const add = async (name: string, storage: Service['storage'], flags: Service['scope']): Promise<void> => {
      const operations = createServiceOperations({
        storage,
        logger: silentLogger,
        ...(await loadEncryption(source.settings)),
      })
      services.set(services.has(name) ? `${name} (${String(services.size + 1)})` : name, {
        storage,
        operations,
        scope: flags,
      })
    }
    if (exported !== undefined) {
      await add(selected ?? own, exported, source.scope)
      continue
    }
    const pool = new Pool({ connectionString: database, max: 4, connectionTimeoutMillis: 10_000 })
    pool.on('error', () => undefined)
    closers.push(() => pool.end())
    const found = await installationsOf(source.settings)
    for (const { schema, service } of found.length === 0 ? [{ schema: own, service: selected }] : found) {
      const location = JSON.stringify([database, schema, tablePrefix])
      if (seen.has(location)) continue
      seen.add(location)
      const name = service ?? schema
      const storage = openDatabase({ ...source.settings, schema }, silentLogger, pool)
      closers.push(() => storage.close())
      await add(name, storage, { ...source.scope, service, schema: service === undefined && schema })
    }
  }
  return services
}
