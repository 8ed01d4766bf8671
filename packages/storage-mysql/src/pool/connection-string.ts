/*
 * Reads connection strings in the forms in which hosting providers print them. `mysql2` itself reads only URLs, and
 * ignores the TLS settings of other clients, so that a string with `ssl-mode=REQUIRED` would connect without TLS.
 */
import { readFileSync } from 'node:fs'
import type { PoolOptions, SslOptions } from 'mysql2'

/** A connection string that cannot be used. The text never quotes the string, which contains a password. */
export class ConnectionStringFault extends Error {}

/** The settings of a connection string. */
export interface ParsedConnection {
  readonly options: PoolOptions
  /** Whether a server without TLS is accepted, although `options` asks for TLS. */
  readonly isTlsOptional: boolean
  /** The names of the settings that have no effect. */
  readonly ignored: readonly string[]
}

type Setting = readonly [name: string, value: string]

/** The spellings of each setting, in lower case and without separators. */
const spellings = {
  host: ['host', 'h', 'hostname', 'server', 'datasource', 'address'],
  port: ['port'],
  user: ['user', 'u', 'username', 'userid', 'uid'],
  password: ['password', 'pwd'],
  database: ['database', 'dbname', 'initialcatalog'],
  socketPath: ['socketpath', 'socket', 'unixsocket'],
  connectionLimit: ['connectionlimit'],
  charset: ['charset'],
  timezone: ['timezone'],
  allowPublicKeyRetrieval: ['allowpublickeyretrieval', 'getserverpublickey'],
  enableCleartextPlugin: ['enablecleartextplugin'],
  sslMode: ['sslmode'],
  sslAccept: ['sslaccept'],
  ssl: ['ssl', 'tls', 'usessl', 'requiressl'],
  verify: ['verifyservercertificate', 'sslverifyservercert'],
  ca: ['sslca', 'sslrootcert', 'cacertificatefile'],
  cert: ['sslcert'],
  key: ['sslkey'],
} as const

type Settings = Partial<Record<keyof typeof spellings, string>>

/**
 * Reads a URL, a JDBC URL, a list of keywords as in ADO.NET, or a command line of the client `mysql`.
 *
 * @throws ConnectionStringFault
 */
export function parseConnectionString(given: string): ParsedConnection {
  const settings: Settings = {}
  const ignored: string[] = []
  for (const [name, value] of settingsIn(unquoted(given.trim()))) {
    const plain = name.toLowerCase().replaceAll(/[^a-z]/gu, '')
    const known = Object.entries(spellings).find(([, names]) => (names as readonly string[]).includes(plain))
    if (known === undefined) ignored.push(name.slice(0, 40))
    else settings[known[0] as keyof Settings] = value
  }
  const { host, port, user, password, database, socketPath, connectionLimit, charset, timezone } = settings
  if ((host ?? socketPath) === undefined) throw new ConnectionStringFault('a string that names no server')
  if (host?.includes(',') === true) throw new ConnectionStringFault('several hosts: name only the source')
  const { ssl, isTlsOptional = false } = tlsOf(settings)
  const options = {
    ...{ host, user, password, database, socketPath, charset, timezone, ssl },
    port: countOf('port', port),
    connectionLimit: countOf('connectionLimit', connectionLimit),
    allowPublicKeyRetrieval: isOn(settings.allowPublicKeyRetrieval) || undefined,
    enableCleartextPlugin: isOn(settings.enableCleartextPlugin) || undefined,
  }
  const present = Object.entries(options).filter(([, value]) => value !== undefined && value !== '')
  return { options: Object.fromEntries(present), isTlsOptional, ignored }
}

function settingsIn(text: string): readonly Setting[] {
  if (/^(?:jdbc:)?(?:mysql|mysql2|mariadb):\/\//iu.test(text))
    return settingsOfUrl(text.replace(/^jdbc:/iu, ''))
  if (/^(?:mysql|mariadb)\s/u.test(text)) return settingsOfCommand(text)
  if (/^[a-z][a-z _-]*=/iu.test(text)) return settingsOfKeywords(text)
  throw new ConnectionStringFault('a string of another form')
}

function settingsOfUrl(text: string): readonly Setting[] {
  try {
    const { hostname, port, username, password, pathname, searchParams, hash } = new URL(text)
    // A password with a slash or a number sign has been read as a part of the path or as a fragment.
    if (hash !== '' || pathname.includes('@')) throw new TypeError('the authority has ended early')
    const parts = {
      host: hostname.replace(/^\[|\]$/gu, ''),
      port,
      username,
      password,
      database: pathname.slice(1),
    }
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

/** What each value of `ssl-mode` verifies, as in the client `mysql`. The other names are those of other clients. */
const modes: Readonly<Record<string, 'off' | 'optional' | 'nothing' | 'authority' | 'host'>> = {
  ...{ disabled: 'off', disable: 'off', none: 'off', preferred: 'optional', prefer: 'optional' },
  ...{ required: 'nothing', require: 'nothing', trust: 'nothing', acceptinvalidcerts: 'nothing' },
  ...{ verifyca: 'authority', verifyidentity: 'host', verifyfull: 'host', strict: 'host' },
} as const

function tlsOf(settings: Settings): { readonly ssl?: SslOptions | string; readonly isTlsOptional?: boolean } {
  const { sslMode, sslAccept, ssl, verify, key } = settings
  // As in the URLs of `mysql2`: the options as JSON, or the name of a set of certificates.
  if (ssl !== undefined && /^\{|^Amazon RDS$/u.test(ssl))
    return { ssl: ssl.startsWith('{') ? jsonOf(ssl) : ssl }
  // Prisma names the certificate authority `sslcert`. A certificate of the client always comes with a key.
  const [ca, cert] = key === undefined ? [settings.ca ?? settings.cert] : [settings.ca, settings.cert]
  const named = (sslMode ?? sslAccept)?.toLowerCase().replaceAll(/[^a-z]/gu, '')
  if (ssl !== undefined && !/^(?:true|false|1|0)$/iu.test(ssl))
    throw new ConnectionStringFault('an unknown value of ssl: use ssl-mode=VERIFY_IDENTITY')
  const isWanted = isOn(ssl) || (ssl === undefined && (ca ?? cert ?? verify) !== undefined)
  const implied = !isWanted ? 'off' : verify === undefined || isOn(verify) ? 'host' : 'nothing'
  const mode = named === undefined ? implied : modes[named]
  if (mode === undefined)
    throw new ConnectionStringFault(
      'an unknown ssl-mode: use DISABLED, PREFERRED, REQUIRED, VERIFY_CA or VERIFY_IDENTITY',
    )
  if (mode === 'off') return {}
  const files = Object.entries({ ca, cert, key }).flatMap(([name, path]) =>
    path === undefined ? [] : [[name, readPem(path)] as const],
  )
  return {
    ssl: {
      ...Object.fromEntries(files),
      rejectUnauthorized: mode === 'authority' || mode === 'host',
      verifyIdentity: mode === 'host',
    },
    isTlsOptional: mode === 'optional',
  }
}

function readPem(path: string): Buffer {
  try {
    return readFileSync(path)
  } catch {
    throw new ConnectionStringFault(`that the file ${JSON.stringify(path)} of a TLS setting cannot be read`)
  }
}

function jsonOf(value: string): SslOptions {
  try {
    return JSON.parse(value) as SslOptions
  } catch {
    throw new ConnectionStringFault('invalid JSON in the setting ssl')
  }
}

function countOf(name: string, value: string | undefined): number | undefined {
  if (value === undefined) return undefined
  if (!/^[1-9]\d{0,4}$/u.test(value)) throw new ConnectionStringFault(`a ${name} that is no positive integer`)
  return Number(value)
}

function isOn(value: string | undefined): boolean {
  return /^(?:true|1)$/iu.test(value ?? '')
}

function unquoted(text: string): string {
  return /^(["']).*\1$/su.test(text) ? text.slice(1, -1) : text
}
