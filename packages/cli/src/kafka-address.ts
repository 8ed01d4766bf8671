import { decoded } from './settings.ts'
import { UsageError } from './usage-error.ts'

/** Kafka broker addresses and credentials. */
export interface KafkaAddress {
  /** Comma-separated broker addresses. */
  readonly brokers: string
  /** `ssl` and `sasl` of the client. */
  readonly clientOptions: {
    readonly ssl?: boolean
    readonly sasl?: { readonly mechanism: string; readonly username: string; readonly password: string }
  }
}

const mechanisms = ['plain', 'scram-sha-256', 'scram-sha-512']

const expected = 'expected Kafka as host:9092, or as kafkas://user:password@host:9092?mechanism=scram-sha-512'

/** The security protocols of Kafka, and the schemes of URLs that stand for them. */
const schemes = /^(?:(?:sasl_)?(?:plaintext|ssl)|kafka(?:s|\+ssl)?)$/u

/**
 * Parses `host:9092,host:9092` or `kafka://user:password@host:9092,…?mechanism=plain`. The schemes `kafkas`, `kafka+ssl`, `SSL`
 * and `SASL_SSL` enable TLS. Each broker may repeat the scheme.
 */
export function readKafkaAddress(text: string): KafkaAddress {
  if (!/[/@?]/u.test(text)) return { brokers: text, clientOptions: {} }
  const prefix = /^[\w+]+:\/\//u.exec(text)?.[0] ?? ''
  const scheme = prefix.slice(0, -'://'.length).toLowerCase()
  if (!schemes.test(scheme)) {
    throw new UsageError(
      `${expected}, found ${scheme === '' ? 'no' : 'another'} scheme: use kafka, kafkas, kafka+ssl, PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL`,
    )
  }
  const rest = text
    .split(',')
    .map((part) => (part.trimStart().startsWith(prefix) ? part.trimStart().slice(prefix.length) : part))
    .join(',')
  const parts = /^(?:([^:@/]*):([^@/]*)@)?([^/?@]+)\/?(?:\?mechanism=([^&]*))?$/iu.exec(rest)
  if (parts === null) throw new UsageError(`${expected}, found ${faultOf(rest)}`)
  const [, username, password = '', brokers = '', mechanism = 'plain'] = parts
  if (!mechanisms.includes(mechanism.toLowerCase())) {
    throw new UsageError(`expected a mechanism of ${mechanisms.join(', ')}, found ${mechanism}`)
  }
  if (scheme.startsWith('sasl_') && username === undefined) {
    throw new UsageError(
      `expected a login for ${scheme.toUpperCase()}, found none: pass ${prefix}user:password@host:9092, or --transport MODULE for other kinds of login`,
    )
  }
  const login = { username: decoded(username ?? ''), password: decoded(password) }
  return {
    brokers,
    clientOptions: {
      ...(/(?:ssl|kafkas)$/u.test(scheme) ? { ssl: true } : {}),
      ...(username === undefined ? {} : { sasl: { mechanism: mechanism.toLowerCase(), ...login } }),
    },
  }
}

/** Why the part of an address after its scheme cannot be read. */
function faultOf(rest: string): string {
  if (/,\s*[\w+]+:\/\//u.test(rest)) return 'brokers with different schemes'
  if (/^[^:@/]*@/u.test(rest)) return 'a user without a password'
  if (/^(?:[^@/]*@)?[^/?@]+[/?][^@]*$/u.test(rest)) return 'a path, or a parameter other than mechanism'
  return 'something else: a password with one of :@/? has to be encoded as in a URL'
}
