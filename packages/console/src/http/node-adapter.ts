import type { IncomingMessage } from 'node:http'
import type { NodeRequest, NodeResponse } from '../types.ts'
import { respond } from './respond.ts'

/** Answers a request of Node or of a framework with a Fetch handler. */
export async function handleNode(
  request: NodeRequest,
  response: NodeResponse,
  fetch: (request: Request) => Promise<Response>,
): Promise<void> {
  const incoming = 'socket' in request && 'pipe' in request ? request : request.raw
  if ('hijack' in response) response.hijack()
  const outgoing = 'hijack' in response ? response.raw : response
  const converted = toRequest(incoming, request.body)
  const answer =
    converted === undefined
      ? respond(400, 'text/plain', 'The method, URL or a header is invalid.')
      : await fetch(converted)
  const body = Buffer.from(await answer.arrayBuffer())
  // Discards the unread part of a refused body, which would block the connection.
  incoming.resume()
  // A timeout middleware may have answered meanwhile.
  if (!outgoing.headersSent) outgoing.writeHead(answer.status, Object.fromEntries(answer.headers)).end(body)
}

/** Returns undefined for a request that Fetch cannot represent, such as TRACE. */
function toRequest(incoming: IncomingMessage, parsedBody: unknown): Request | undefined {
  try {
    const headers = new Headers()
    for (const [name, values = []] of Object.entries(incoming.headers)) {
      if (name.startsWith(':')) continue
      for (const value of [values].flat()) headers.append(name, value)
    }
    const { method = 'GET', url = '/' } = incoming
    const scheme = 'encrypted' in incoming.socket ? 'https' : 'http'
    const host = incoming.headers.host ?? incoming.headers[':authority'] ?? 'localhost'
    const body = method === 'POST' ? bodyOf(incoming, parsedBody, headers) : null
    const init = { method, headers, body, duplex: 'half' }
    return new Request(new URL(url, `${scheme}://${String(host)}`), init as RequestInit)
  } catch {
    return undefined
  }
}

function bodyOf(incoming: IncomingMessage, parsed: unknown, headers: Headers): unknown {
  // Express 4 sets `body` to `{}` even if no parser has read the stream.
  if (!incoming.readableEnded) return incoming.iterator({ destroyOnReturn: false })
  if (typeof parsed === 'string' || Buffer.isBuffer(parsed)) return parsed
  headers.set('content-type', 'application/json')
  return JSON.stringify(parsed ?? {})
}
