/*
 * Converts the connection strings that hosting providers print into the URLs that `pg` reads. `pg` resolves any other text
 * as a relative URL, and then looks for a host named "base". No message quotes the text, which may contain a password.
 */
import { unquoted } from '@litebus/core/adapter'

/** A connection string as `pg` can read it, or else the trimmed text with the reason why it cannot be used. */
export interface ConnectionString {
  readonly text: string
  readonly fault?: string
}

const expected = 'expected a connection string such as postgres://user:password@host:5432/database'
const severalHosts =
  'expected one host in the connection string, found several, which pg does not support; use a name or a proxy that leads to the primary'

/** Accepts URLs, also after `jdbc:` or `psql`, and the keyword form of libpq. Surrounding spaces and quotes are ignored. */
export function readConnectionString(given: string): ConnectionString {
  const text = unquoted(unquoted(given).replace(/^psql\s+(?=["']|postgres(?:ql)?:)/u, ''))
  if (/^(?:jdbc:)?(?:mysql2?|mariadb)(?:\+\w+)?:\/\//iu.test(text))
    return {
      text,
      fault: `${expected}, found a MySQL URL; use mysqlStorage from @litebus/storage-mysql in place of postgresStorage`,
    }
  if (/^jdbc:postgresql:\/\//iu.test(text)) return fromJdbc(text)
  // Besides URLs, `pg` takes the directory of a Unix socket, and any text whose parameters name the host.
  if (/^(?:$|\/|[a-z][a-z\d+.-]*:(?:[/?]|$)|[^=]*\?(?:.*&)?host=)/iu.test(text)) return fromUrl(text)
  const keywords = keywordsOf(text)
  if (keywords !== undefined) return fromKeywords(text, keywords)
  return {
    text,
    fault: `${expected}, found text of another form; pass a URL, a JDBC URL, psql with only a URL, or keywords such as host=… dbname=…`,
  }
}

/**
 * An `@` that still has a host after it, in what a parser takes for the path or the fragment. The password then has a `/` or
 * `#` that is not encoded, and a part of it would be looked up as the host, and be quoted in the error.
 */
const splitPassword = /^postgres(?:ql)?:\/\/[^/?#]+(?:\/[^?#@]*@[^?#/:]*[/:]|[^#]*#[^@]*@)/iu

function fromUrl(text: string): ConnectionString {
  if (splitPassword.test(text))
    return {
      text,
      fault: `${expected}, found an @ after the host; percent-encode characters such as #, / and ? in the password`,
    }
  const hosts = /^[^/]*\/\/(?:[^/?#]*@)?([^/?#@]*)(?:[/?][^@]*)?$/u.exec(text)?.[1] ?? ''
  if (hosts.includes(',') && !/^%2f/iu.test(hosts)) return { text, fault: severalHosts }
  const [address, parameters] = splitUrl(text)
  if (!parameters.includes('sslrootcert=system')) return { text }
  // As in libpq, this value stands for the default certificate authorities, and requires that the host name is verified.
  const others = parameters.filter((one) => !/^ssl(?:rootcert|mode)=/u.test(one))
  return { text: `${address}?${[...others, 'sslmode=verify-full'].join('&')}` }
}

function splitUrl(url: string): readonly [address: string, parameters: readonly string[]] {
  const start = url.indexOf('?')
  return start === -1 ? [url, []] : [url.slice(0, start), url.slice(start + 1).split('&')]
}

function fromJdbc(text: string): ConnectionString {
  // `pg` would take the text "false" for a request to use TLS.
  const url = text.slice('jdbc:'.length).replace(/(?<=[?&])ssl=false(?=&|$)/u, 'ssl=0')
  if (!/[?&]currentSchema=/u.test(url)) return fromUrl(url)
  const fault = `${expected}, found the JDBC parameter currentSchema, which pg would ignore; set search_path for the role instead`
  return { text, fault }
}

/** Parses `name=value` pairs as libpq does: a value may stand in single quotes, and a backslash escapes the next character. */
function keywordsOf(text: string): ReadonlyMap<string, string> | undefined {
  const pairs = [...text.matchAll(/([a-z_]+)\s*=\s*(?:'((?:[^'\\]|\\.)*)'|(?!')((?:[^\s\\]|\\.)*))\s*/gsuy)]
  if (pairs.map(([pair]) => pair).join('') !== text || /^\w+=[^\s;]*;[\w ]+=/u.test(text)) return undefined
  return new Map(
    pairs.map(([, name = '', quoted, plain = '']) => [name, (quoted ?? plain).replaceAll(/\\(.)/gsu, '$1')]),
  )
}

/** Keywords that select the server or the password, and that `pg` would ignore. */
const unsupported = ['hostaddr', 'service', 'passfile']

function fromKeywords(text: string, keywords: ReadonlyMap<string, string>): ConnectionString {
  const {
    dbname = '',
    host = '',
    port = '',
    user = '',
    password = '',
    ...others
  } = Object.fromEntries(keywords)
  const refused = unsupported.find((name) => keywords.has(name))
  if (refused !== undefined)
    return { text, fault: `${expected}, found the keyword ${refused}, which pg does not support` }
  if (host.includes(',')) return { text, fault: severalHosts }
  if (!/^\d*$/u.test(port)) return { text, fault: `${expected}, found a port that is not a number` }
  if (/[?#]/u.test(dbname))
    return { text, fault: `${expected}, found a dbname with ? or #; pass the settings as an object instead` }
  const encode = encodeURIComponent
  // A URL without a host can have no login and no port, so they become parameters.
  const parameters = Object.entries(host === '' ? { port, user, password, ...others } : others)
    .filter(([, value]) => value !== '')
    .map(([name, value]) => `${name}=${encode(value)}`)
  const login = user + password === '' ? '' : `${encode(user)}${password && `:${encode(password)}`}@`
  const server = /^[\da-f.]*:[\da-f:.]+$/iu.test(host) ? `[${host}]` : encode(host)
  const authority = host === '' ? '' : `${login}${server}${port && `:${port}`}`
  const query = parameters.length === 0 ? '' : `?${parameters.join('&')}`
  return fromUrl(`postgres://${authority}/${encodeURI(dbname)}${query}`)
}
