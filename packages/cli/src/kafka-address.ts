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

/** Parses `host:9092,host:9092` or `kafka://user:password@host:9092,…?mechanism=plain`; `kafkas://` enables TLS. */
export function readKafkaAddress(text: string): KafkaAddress {
  const parts = /^(kafkas?):\/\/(?:([^:@/]*):([^@/]*)@)?([^/?@]+)\/?(?:\?mechanism=([^&]*))?$/iu.exec(text)
  if (parts === null) {
    if (!/[/@?]/u.test(text)) return { brokers: text, clientOptions: {} }
    throw new UsageError(
      'expected Kafka as host:9092, or as kafkas://user:password@host:9092?mechanism=scram-sha-512, found something else: a password with one of :@/? has to be encoded as in a URL',
    )
  }
  const [, scheme = '', username, password = '', brokers = '', mechanism = 'plain'] = parts
  if (!mechanisms.includes(mechanism.toLowerCase())) {
    throw new UsageError(`expected a mechanism of ${mechanisms.join(', ')}, found ${mechanism}`)
  }
  const login = { username: decoded(username ?? ''), password: decoded(password) }
  return {
    brokers,
    clientOptions: {
      ...(scheme.toLowerCase() === 'kafkas' ? { ssl: true } : {}),
      ...(username === undefined ? {} : { sasl: { mechanism: mechanism.toLowerCase(), ...login } }),
    },
  }
}
