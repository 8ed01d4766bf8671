import { createServer, type IncomingMessage } from 'node:http'
import type { Server, Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { rightsOf, type AccessKeys } from './authorization.ts'
import type { Namespace } from './namespace.ts'

type Answer = readonly [status: number, xml: string]

export interface AdministrationOptions {
  /** Rights by key name. @defaultValue every key may do everything */
  readonly keys?: AccessKeys
  /** Whether it is a partitioned Premium namespace. @defaultValue false */
  readonly partitioned?: boolean
}

interface Administered {
  readonly namespace: Namespace
  readonly partitioned: boolean
}

const countDetails =
  '<CountDetails xmlns:d="urn:counts"><d:ActiveMessageCount>0</d:ActiveMessageCount></CountDetails>'
const forever = 'P10675199DT2H48M5.4775807S'

/** Properties that the SDK requires in a response, and that the stand-in does not implement. */
const fixedProperties = {
  MaxSizeInMegabytes: 1024,
  EnableBatchedOperations: true,
  EnableExpress: false,
  SupportOrdering: true,
  DefaultMessageTimeToLive: forever,
  AutoDeleteOnIdle: forever,
  RequiresDuplicateDetection: false,
  DuplicateDetectionHistoryTimeWindow: 'PT10M',
  DeadLetteringOnMessageExpiration: false,
  DeadLetteringOnFilterEvaluationExceptions: true,
  Status: 'Active',
  CreatedAt: '2026-01-01T00:00:00Z',
  UpdatedAt: '2026-01-01T00:00:00Z',
  AccessedAt: '2026-01-01T00:00:00Z',
  EntityAvailabilityStatus: 'Available',
}

/**
 * Serves the Atom API that gets, creates and deletes entities. It shares the AMQP port, because a connection string has only
 * one. Returns a function that closes its connections.
 */
export function serveAdministration(
  server: Server,
  namespace: Namespace,
  { keys, partitioned = false }: AdministrationOptions,
): () => void {
  const http = createServer((request, response) => {
    text(request).then(
      (body) => {
        const mayManage = rightsOf(request.headers.authorization ?? '', keys)?.includes('Manage') === true
        const [status, xml] = mayManage
          ? administer({ namespace, partitioned }, request, body)
          : failure(401, 'Manage claim is required.')
        response.writeHead(status, { 'content-type': 'application/atom+xml' }).end(xml)
      },
      () => response.destroy(),
    )
  })
  const [acceptAmqp] = server.listeners('connection') as [(socket: Socket) => void]
  const sockets = new Set<Socket>()
  server.removeAllListeners('connection').on('connection', (socket: Socket) => {
    sockets.add(socket)
    socket.on('error', () => undefined).on('close', () => sockets.delete(socket))
    socket.once('data', (first: Buffer) => {
      socket.pause().unshift(first)
      if (first.toString('latin1', 0, 1) === 'A') {
        sockets.delete(socket)
        acceptAmqp(socket)
      } else http.emit('connection', socket)
      socket.resume()
    })
  })
  return () => {
    for (const socket of sockets) socket.destroy()
  }
}

function administer(administered: Administered, { method, url = '' }: IncomingMessage, body: string): Answer {
  const { namespace, partitioned } = administered
  const path = url.slice(1).replace(/\?.*/u, '')
  const [topic = '', subscription] = path.split(/\/subscriptions\//iu)
  const exists = (namespace.source(path) ?? namespace.target(path)) !== undefined
  if (method === 'GET') {
    if (exists) return [200, entryOf(administered, path)]
    // The service answers a request for a missing queue or topic with an empty feed.
    return subscription === undefined
      ? [200, '<feed><title>Publicly Listed Services</title></feed>']
      : failure(404, 'Entity was not found.')
  }
  if (method === 'DELETE') {
    namespace.remove(path)
    return exists ? [200, ''] : failure(404, 'Entity was not found.')
  }
  if (method !== 'PUT') return failure(405, 'Not supported.')
  if (exists) return failure(409, 'The messaging entity already exists.')
  // The answer of Azure, as reported in https://github.com/Particular/ServiceControl/issues/3958.
  if (partitioned && subscription === undefined && !body.includes('<EnablePartitioning>true<'))
    return failure(
      400,
      'SubCode=40000. Non-partitioned entities are not allowed in partitioned namespace. The property EnablePartitioning must be set to true.',
    )
  const options = {
    requiresSession: body.includes('<RequiresSession>true<'),
    maxDeliveryCount: Number(/<MaxDeliveryCount>(\d+)/u.exec(body)?.[1] ?? 10),
    lockDurationMs: Number(/<LockDuration>PT(\d+)M/u.exec(body)?.[1] ?? 1) * 60_000,
  }
  if (body.includes('<TopicDescription')) namespace.createTopic(path, {})
  else if (subscription === undefined) namespace.createQueue(path, options)
  else if (!namespace.createSubscription(topic, subscription, options))
    return failure(404, 'Entity was not found.')
  return [201, entryOf(administered, path)]
}

function entryOf({ namespace, partitioned }: Administered, path: string): string {
  const options = namespace.source(path)?.options
  const kind =
    options === undefined ? 'Topic' : namespace.target(path) === undefined ? 'Subscription' : 'Queue'
  const own = options && {
    RequiresSession: options.requiresSession,
    MaxDeliveryCount: options.maxDeliveryCount,
    LockDuration: `PT${String(options.lockDurationMs / 1000)}S`,
  }
  const properties = Object.entries({
    ...fixedProperties,
    EnablePartitioning: partitioned,
    ...(own ?? { SubscriptionCount: namespace.countSubscriptions(path) }),
  }).map(([name, value]) => `<${name}>${String(value)}</${name}>`)
  return `<entry><id>sb://127.0.0.1/${path}</id><content><${kind}Description>${properties.join('')}${countDetails}</${kind}Description></content></entry>`
}

function failure(status: number, detail: string): Answer {
  return [status, `<Error><Code>${String(status)}</Code><Detail>${detail}</Detail></Error>`]
}
