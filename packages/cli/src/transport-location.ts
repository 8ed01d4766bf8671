import { installationsOf } from './catalog.ts'
import { isMysqlUrl } from './database-url.ts'
import type { Settings } from './settings.ts'

/** A transport's URL with only a server and a database, as in a remedy, logs in like `database` if that is on the same server. */
export function withTransportLogin(settings: Settings): Settings {
  const [own, shared] = [settings.database, settings.transportDatabase].map((url = '') =>
    URL.canParse(url) ? new URL(url) : undefined,
  )
  if (own === undefined || shared === undefined || shared.username + shared.password + shared.search !== '')
    return settings
  if (serverOf(own) !== serverOf(shared)) return settings
  own.pathname = shared.pathname
  return { ...settings, transportDatabase: own.href }
}

function serverOf({ hostname, port }: URL): string {
  return `${hostname}:${port || '5432'}`
}

/**
 * Removes the transport's URL from a remedy if the settings already lead to a transport. They have its credentials, and
 * the service may know its server by another name.
 */
export async function withoutKnownTransport(remedy: string, settings: Settings): Promise<string> {
  const shorter = remedy.replace(/ --transport-database \S+/u, '')
  if (shorter === remedy || (settings.transport ?? settings.transportDatabase) !== undefined) return shorter
  // Only `transport` commands default to `--database`.
  if (!remedy.includes('litebus transport ') || isMysqlUrl(settings.database)) return remedy
  const transports = await installationsOf({ ...settings, tablePrefix: 'transport_' })
  return transports.length > 0 ? shorter : remedy
}
