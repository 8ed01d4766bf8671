import { TopologyMismatchError, type TransportClosedError } from '@litebus/core'
import { transportClosed, withoutSecrets } from '@litebus/core/adapter'
import { readServerClose } from './server-close.ts'

/** The client's only error text when the broker refuses a virtual host by closing the connection. */
const refusedOpen = 'Expected ConnectionOpenOk; got <ConnectionClose'
const refusedVirtualHost =
  'The broker refuses to open the virtual host: the virtual host does not exist, ' +
  'the user has no permission for it, or it has reached its connection limit'

/** The broker's only reply to a wrong user name or password. */
const refusedLogin = 'ACCESS_REFUSED - Login was refused'

/** The text of a client or broker error, without URL credentials or any occurrence of the password. */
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
    `expected the broker to let its user consume from ${source}, found: ${reason}; grant that permission, ` +
      'or, if configure is the missing permission, use topology.mode verify and declare the queue elsewhere',
    { cause },
  )
}

/** A destination does not exist. */
export function missingDestination(name: string): TopologyMismatchError {
  return new TopologyMismatchError(
    `expected a queue or an exchange named ${name} in this virtual host, found neither; declare it in topology, or create it before it is used`,
  )
}

/** A queue's dead-letter target does not exist. */
export function missingDeadLetterTarget(source: string, targets: readonly string[]): TopologyMismatchError {
  return new TopologyMismatchError(
    `expected a queue named ${targets.join(' or ')} for the dead letters of ${source}, found none: ` +
      'the broker would silently drop them; declare it in topology.queues, create it before the consumer starts, ' +
      'or leave out deadLetter and name a dead-letter destination there',
  )
}
