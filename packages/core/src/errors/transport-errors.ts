import { TransportClosedError, TransportUnavailableError } from './errors.ts'

/** The broker cannot be used now. `reason` must hold no credentials. */
export function brokerUnavailable(what: string, reason: string, cause?: unknown): TransportUnavailableError {
  return new TransportUnavailableError(`${what}: ${reason}`, cause === undefined ? {} : { cause })
}

/** The transport of `system` was closed. */
export function transportClosed(system: string): TransportClosedError {
  return new TransportClosedError(`the ${system} transport was closed by its owner`)
}

const credentialsInUrl = /\/\/[^/@\s]*@/gu

/** Masks the credentials of URLs in a client's error text, and the given secrets wherever they stand. */
export function withoutSecrets(text: string, secrets: readonly string[]): string {
  return secrets
    .filter((secret) => secret !== '')
    .reduce((safe, secret) => safe.replaceAll(secret, '***'), text.replaceAll(credentialsInUrl, '//***@'))
}
