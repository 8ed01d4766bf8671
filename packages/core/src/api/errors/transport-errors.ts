import { TransportClosedError, TransportUnavailableError } from './errors.ts'

/** Builds the error for an unavailable broker. `reason` must not contain credentials. */
export function brokerUnavailable(what: string, reason: string, cause?: unknown): TransportUnavailableError {
  return new TransportUnavailableError(`${what}: ${reason}`, cause === undefined ? {} : { cause })
}

/** Builds the error for a closed transport. */
export function transportClosed(system: string): TransportClosedError {
  return new TransportClosedError(`the ${system} transport was closed by its owner`)
}

const credentialsInUrl = /\/\/[^/@\s]*@/gu

/** Masks the credentials of URLs in a client's error text, and the given secrets wherever they occur. */
export function withoutSecrets(text: string, secrets: readonly string[]): string {
  return secrets
    .filter((secret) => secret !== '')
    .reduce((safe, secret) => safe.replaceAll(secret, '***'), text.replaceAll(credentialsInUrl, '//***@'))
}
