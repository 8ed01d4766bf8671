import { TopologyMismatchError, type TransportClosedError } from '@litebus/core'
import { transportClosed, withoutSecrets } from '@litebus/core/adapter'
import { readServerClose } from './server-close.ts'

/** The client's only error text when the broker refuses a virtual host by closing the connection. */
const refusedOpen = 'Expected ConnectionOpenOk; got <ConnectionClose'
const refusedVirtualHost =
  'expected the broker to open the virtual host, found that it refuses: the virtual host does not exist, the user has no permission for it, or it has as many connections as it may have'

/** The broker says no more than this to a wrong name or password. */
const refusedLogin = 'ACCESS_REFUSED - Login was refused'

/**
 * Text of an error of the client or the broker without credentials: those of a URL in it, and the password in use
 * wherever it stands.
 */
export function safeText(error: unknown, secrets: readonly string[] = []): string {
  const close = readServerClose(error)
  const code = (error as { readonly code?: unknown } | null | undefined)?.code
  // Connection errors to several addresses come as an aggregate with a code and no text.
  const fallback = typeof code === 'string' ? code : 'no reason given'
  const text = close.text === '' ? fallback : explained(close.text)
  return withoutSecrets(text, secrets)
}

function explained(text: string): string {
  if (text.startsWith(refusedOpen)) return refusedVirtualHost
  return text.startsWith(refusedLogin) ? `${text} Check the user and the password of the connection.` : text
}

/** The transport was closed. */
export function closedTransport(): TransportClosedError {
  return transportClosed('AMQP')
}

/** The source does not exist. */
export function missingSource(source: string): TopologyMismatchError {
  return new TopologyMismatchError(
    `expected a queue named ${source} in this virtual host, found none; declare it in topology.queues, or create it before the consumer starts`,
  )
}

/** The user may not consume; `reason` is what the broker says. */
export function forbiddenSource(source: string, reason: string, cause: unknown): TopologyMismatchError {
  return new TopologyMismatchError(
    `expected the broker to let its user consume from ${source}, found: ${reason}; grant that permission, or leave the declaration to others with topology.mode verify where it is the one to configure`,
    { cause },
  )
}

/** A destination does not exist. */
export function missingDestination(name: string): TopologyMismatchError {
  return new TopologyMismatchError(
    `expected a queue or an exchange named ${name} in this virtual host, found neither; declare it in topology, or create it before it is used`,
  )
}

/** Nothing takes what a queue discards. */
export function missingDeadLetterTarget(source: string, targets: readonly string[]): TopologyMismatchError {
  return new TopologyMismatchError(
    `expected a queue named ${targets.join(' or ')} for the dead letters of ${source}, found none: the broker would drop them without a word; declare it in topology.queues, create it before the consumer starts, or leave out deadLetter and name a dead-letter destination there`,
  )
}
