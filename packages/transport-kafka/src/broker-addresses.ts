/* Reads the option `brokers`, whose addresses providers often print with a scheme, such as `SASL_SSL://host:9092`. */
import { unquoted } from '@litebus/core/adapter'

type ClientOptions = Readonly<Record<string, unknown>>

/** The brokers of a transport. */
interface BrokerAddresses {
  /** The addresses without their schemes. */
  readonly brokers: readonly string[]
  /** The given client options, with TLS enabled if a scheme asks for it. */
  readonly clientOptions: ClientOptions
  /** No fault quotes an address, which may contain a password. */
  readonly faults: readonly string[]
}

/** The security protocols of Kafka, and the schemes of URLs that stand for them. */
const schemes = /^(?:(?:sasl_)?(?:plaintext|ssl)|kafka(?:s|\+ssl)?)$/u

/** Removes the schemes, and checks that the client options provide what they ask for. */
export function readBrokerAddresses(given: unknown, clientOptions: ClientOptions): BrokerAddresses {
  if (given === undefined) return { brokers: [], clientOptions, faults: [] }
  const list: readonly unknown[] = typeof given === 'string' ? unquoted(given).split(',') : [given].flat()
  const addresses = list.map((address) => {
    const text = typeof address === 'string' ? unquoted(address) : ''
    const [, scheme, broker = text] = /^([\w+]+):\/\/(.*?)\/?$/u.exec(text) ?? []
    return { scheme: scheme?.toLowerCase(), broker }
  })
  const brokers = addresses.map(({ broker }) => broker)
  const named = addresses.flatMap(({ scheme }) => scheme ?? [])
  const usesTls = named.some((scheme) => /(?:ssl|kafkas)$/u.test(scheme))
  const expected = 'expected brokers to be addresses like host:9092'
  const faults: string[] = []
  if (brokers.some((broker) => broker.includes('@')))
    faults.push(`${expected}, found a login in one; pass it as clientOptions.sasl`)
  else if (brokers.length === 0 || !brokers.every((broker) => /^[^\s/]+:\d{1,5}$/u.test(broker)))
    faults.push(expected)
  if (!named.every((scheme) => schemes.test(scheme)))
    faults.push(
      `${expected}, found a scheme that is not a security protocol of Kafka, such as SSL or SASL_SSL`,
    )
  if (named.some((scheme) => scheme.startsWith('sasl_')) && clientOptions['sasl'] === undefined)
    faults.push('expected clientOptions.sasl for brokers with a SASL scheme, found none')
  if (usesTls && clientOptions['ssl'] === false)
    faults.push('expected TLS for brokers with an SSL scheme, found that clientOptions.ssl is false')
  return {
    brokers,
    clientOptions: usesTls ? { ...clientOptions, ssl: clientOptions['ssl'] ?? true } : clientOptions,
    faults,
  }
}
