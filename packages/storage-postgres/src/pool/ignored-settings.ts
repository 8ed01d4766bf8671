/*
 * Warns of the settings in a connection string that select the server or protect the login, but that `pg` ignores.
 *
 * Such a string is neither refused nor corrected, because a program may already keep its data in the database that `pg`
 * reaches. Other unknown settings are left alone, since one string often serves an ORM too, as with Prisma's `schema`.
 */
import pg from 'pg'
import type { Logger } from '@litebus/core'
import { likelyName } from '@litebus/core/internal'
import { clientConfig, type PostgresConnection } from './connection-config.ts'

/** The settings of this kind that `pg` reads from the parameters of a URL. */
const honored = [
  ...['host', 'port', 'user', 'password', 'ssl', 'uselibpqcompat'],
  ...['sslmode', 'sslcert', 'sslkey', 'sslrootcert', 'sslnegotiation'],
]
const sslModes = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full', 'no-verify']

/** These patterns cover the names of libpq and JDBC. They are matched in lower case, without `_` and `-`. */
const ofDatabase = /^(?:db|dbname|database|databasename)$/u
const ofRole = /^(?:user|username|role)$/u
const ofServer = /^(?:host|hostaddr|hostname|server|port|service|targetsessionattrs|targetservertype)$/u
const ofLogin = /^(?:pass|pwd|ssl|tls|usessl|require|channelbinding|gssencmode)/u
/** With these values, a setting of libpq demands nothing. */
const undemanding = /^(?:any|disable|prefer|allow)$/u

/** Logs one warning if the connection string has such settings. It names them, but quotes none of their values. */
export function warnOfIgnoredSettings(connection: PostgresConnection | undefined, logger: Logger): void {
  const config: pg.ClientConfig = clientConfig(connection ?? {})
  const { connectionString: text } = config
  if (typeof text !== 'string') return
  const suspects = [...new URLSearchParams(/\?([^#]*)/u.exec(text)?.[1])].filter(([name, value]) =>
    isIgnored(name, value, config),
  )
  const login = suspects.length === 0 ? undefined : loginOf(config)
  if (login === undefined) return
  const { database, user: role } = login
  const settings = suspects
    .filter(([name, value]) => !(ofDatabase.test(plain(name)) && value === database))
    .filter(([name, value]) => !(ofRole.test(plain(name)) && value === role))
    .map(([name]) => name)
  if (settings.length === 0) return
  logger.warn(
    'a connection string has settings that pg ignores: check that the database and role in use are the intended ones, and correct or remove the settings',
    { settings: [...new Set(settings)].join(', '), database, role },
  )
}

function plain(name: string): string {
  return name.toLowerCase().replaceAll(/[_-]/gu, '')
}

function isIgnored(name: string, value: string, config: object): boolean {
  // Anything else may be the rest of a password with a `&` that is not encoded.
  if (value === '' || !/^[a-z_-]{1,30}$/iu.test(name)) return false
  if (name === 'sslmode') return !sslModes.includes(value)
  if (honored.includes(name)) return false
  if (likelyName(plain(name), [...honored, 'dbname', 'database']) !== undefined) return true
  if (plain(name) === 'channelbinding' && Reflect.get(config, 'enableChannelBinding') === true) return false
  if (ofDatabase.test(plain(name)) || ofRole.test(plain(name))) return true
  return (ofServer.test(plain(name)) || ofLogin.test(plain(name))) && !undemanding.test(value)
}

/** A client resolves the string and the environment without connecting. If it cannot, the first call reports the reason. */
function loginOf(config: pg.ClientConfig): Pick<pg.Client, 'database' | 'user'> | undefined {
  try {
    // The option `stream` is left out, because the constructor calls it.
    return new pg.Client(Object.fromEntries(Object.entries(config).filter(([name]) => name !== 'stream')))
  } catch {
    return undefined
  }
}
