/*
 * Reads connection strings in the forms in which hosting providers print them. `mysql2` itself reads only URLs, and
 * ignores the TLS settings of other clients, so that a string with `ssl-mode=REQUIRED` would connect without TLS.
 */
import type { PoolOptions } from 'mysql2'
import { ConnectionStringFault, isOn, isUnderstood, settingOf, type Settings } from './string-settings.ts'
import { seemsToAskForTls, tlsOf } from './tls-settings.ts'

/** The settings of a connection string. */
export interface ParsedConnection {
  readonly options: PoolOptions
  /** Whether a server without TLS is accepted, although `options` asks for TLS. */
  readonly isTlsOptional: boolean
  /** The names of the settings that have no effect. */
  readonly ignored: readonly string[]
  /** Those among them that seem to ask for more TLS than the connection would have. */
  readonly unmetTls: readonly string[]
}

type Setting = readonly [name: string, value: string]

/**
 * Reads a URL, a JDBC URL, a list of keywords as in ADO.NET, or a command line of the client `mysql`.
 *
 * @throws ConnectionStringFault
 */
export function parseConnectionString(given: string): ParsedConnection {
  const settings: Settings = {}
  const ignored = new Set<string>()
  const tlsRequests = new Map<string, string>()
  const databases = new Set<string>()
  let last: keyof Settings | undefined
  for (const [name, value] of settingsIn(unquoted(given.trim()))) {
    const known = settingOf(name)
    if (known === 'database' || /^(?:db|database_?name)$/iu.test(name)) databases.add(value)
    if (known !== undefined) settings[(last = known)] = value
    if (known !== undefined && isUnderstood(known, value)) continue
    // A separator within a password makes the rest of it look like further settings.
    const shown = last === 'password' ? 'what stands directly after the password' : name.slice(0, 40)
    ignored.add(shown)
    if (seemsToAskForTls(name, value)) tlsRequests.set(shown, `${name}=${value}`)
  }
  if (databases.size > 1)
    throw new ConnectionStringFault(
      'the names of two databases: name the database once, in the path of the URL',
    )
  // ADO.NET takes the path of a socket in place of the host.
  const { host, socketPath: socket } =
    settings.host?.startsWith('/') === true ? { socketPath: settings.host } : settings
  // Prisma allows parentheses around a path.
  const socketPath = socket?.replace(/^\((.*)\)$/su, '$1')
  const { port, user, password, database, connectionLimit, charset, timezone } = settings
  if (!host && !socketPath)
    throw new ConnectionStringFault(
      'a string that names no server: add the host, and separate the settings of a list with semicolons',
    )
  if (host?.includes(',') === true) throw new ConnectionStringFault('several hosts: name only the source')
  // The error of a failed lookup would quote such a host, and with it the password.
  if (/[\s=]/u.test(host ?? ''))
    throw new ConnectionStringFault('an invalid host: separate the settings with semicolons')
  if (/^[^:]+:\d+$/u.test(host ?? ''))
    throw new ConnectionStringFault('a port within the host: move it to the setting Port')
  const { ssl, isTlsOptional = false, meets } = tlsOf(settings)
  const options = {
    ...{ host, user, password, database, socketPath, charset, timezone, ssl },
    port: countOf('port', port),
    connectionLimit: countOf('connectionLimit', connectionLimit),
    allowPublicKeyRetrieval: isOn(settings.allowPublicKeyRetrieval) || undefined,
    enableCleartextPlugin: isOn(settings.enableCleartextPlugin) || undefined,
  }
  const present = Object.entries(options).filter(([, value]) => value !== undefined && value !== '')
  return {
    options: Object.fromEntries(present),
    isTlsOptional,
    ignored: [...ignored],
    unmetTls: [...tlsRequests].filter(([, request]) => !meets(request)).map(([name]) => name),
  }
}

function settingsIn(text: string): readonly Setting[] {
  if (/^(?:jdbc:)?(?:mysql|mysql2|mariadb)(?:\+\w+)?:\/\//iu.test(text))
    return settingsOfUrl(text.replace(/^jdbc:/iu, ''))
  if (/^(?:mysql|mariadb)\s/u.test(text)) return settingsOfCommand(text)
  if (/^[a-z][a-z _-]*=/iu.test(text)) return settingsOfKeywords(text)
  throw new ConnectionStringFault(
    'a string of another form: pass a URL, a JDBC URL, a list such as Server=…;Database=…, or a command line of mysql',
  )
}

function settingsOfUrl(text: string): readonly Setting[] {
  try {
    // Cloud SQL leaves the host out beside a socket, which `URL` does not allow after a user.
    const hosted = text.replace(/^([^/]*\/\/[^/]*@)\//u, '$1localhost/')
    const { hostname, port, username, password, pathname, searchParams, hash } = new URL(hosted)
    // A slash, question mark or number sign in the password has moved the host into a later part.
    const isInQuery = [...searchParams].some(
      ([name, value]) => username === '' && settingOf(name) === undefined && `${name}${value}`.includes('@'),
    )
    if (hash !== '' || pathname.includes('@') || isInQuery)
      throw new TypeError('the authority has ended early')
    const host = hosted === text ? hostname.replace(/^\[|\]$/gu, '') : ''
    const parts = { password, username, host, port, database: pathname.slice(1).replace(/\/$/u, '') }
    return Object.entries(parts)
      .map(([name, value]): Setting => [name, decodeURIComponent(value)])
      .filter(([, value]) => value !== '')
      .concat([...searchParams])
  } catch {
    throw new ConnectionStringFault('an invalid URL: percent-encode the special characters of the password')
  }
}

function settingsOfKeywords(text: string): readonly Setting[] {
  const pairs = text.matchAll(/\s*([^=;]+?)\s*=\s*("[^"]*"|'[^']*'|[^;]*)\s*(?:;|$)/gu)
  return [...pairs].map(([, name = '', value = '']) => [name, unquoted(value.trim())])
}

/** The one-letter options of the client that take a value. */
const letters: Readonly<Record<string, string>> = {
  h: 'host',
  P: 'port',
  u: 'user',
  D: 'database',
  S: 'socket',
}

function settingsOfCommand(text: string): readonly Setting[] {
  const words = [...text.replaceAll(/\\\r?\n/gu, ' ').matchAll(/(?:"[^"]*"|'[^']*'|\S)+/gu)]
    .map(([word]) => word.replaceAll(/"([^"]*)"|'([^']*)'/gu, '$1$2'))
    .slice(1)
  const settings: Setting[] = []
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const [, long, value] = /^--([^=]+)(?:=(.*))?$/su.exec(word) ?? []
    const [, letter, rest = ''] = /^-(\w)(.*)$/su.exec(word) ?? []
    if (long !== undefined) {
      const isFlag = /^(?:ssl|ssl-verify.*|enable-.*|get-.*|skip-.*|compress)$/u.test(long)
      // Without a value, `--password` and `-p` make the client ask for the password.
      if (long !== 'password' || value !== undefined)
        settings.push([long, value ?? (isFlag ? 'true' : (words.shift() ?? ''))])
    } else if (letter === undefined) settings.push(['database', word])
    else if (letter in letters) settings.push([letters[letter] ?? '', rest || (words.shift() ?? '')])
    else if (letter !== 'p') settings.push([`-${letter}`, ''])
    else if (rest !== '') settings.push(['password', rest])
  }
  return settings
}

function countOf(name: string, value: string | undefined): number | undefined {
  if (value === undefined) return undefined
  if (!/^[1-9]\d{0,4}$/u.test(value)) throw new ConnectionStringFault(`a ${name} that is no positive integer`)
  return Number(value)
}

function unquoted(text: string): string {
  return /^(["']).*\1$/su.test(text) ? text.slice(1, -1) : text
}
