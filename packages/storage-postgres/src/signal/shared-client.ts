import { EventEmitter } from 'node:events'
import { isDeepStrictEqual } from 'node:util'
import type pg from 'pg'
import { coalesce } from '@litebus/core/internal'
import { clientConfig, type PostgresConnection } from '../pool/connection-config.ts'
import { quote } from '../sql/names.ts'
import type { ListenerClient } from './listener.ts'

interface Session {
  readonly settings: object
  readonly client: pg.Client
  /**
   * The storages and transports that share this connection, keyed by their table prefix. Each of these members
   * receives its notifications, and the end of the connection, through its own emitter.
   */
  readonly members: Map<string, EventEmitter>
  connected?: Promise<unknown>
  /**
   * Resolves when the most recently queued statement has ended. Each new statement is chained to this promise,
   * so that statements run one at a time. `pg` has deprecated its own queue for that purpose.
   */
  last: Promise<unknown>
  /** Statements that are queued or running. */
  pending: number
  readonly readBackend: () => Promise<unknown>
}

/**
 * Reads the process id of the server session, which shows that the connection works and still leads to the same
 * session. If several users of a shared connection send this query at the same time, it runs only once. That
 * run starts after all of them have asked, so none of them gets an outdated result.
 */
export const backendQuery = 'select pg_backend_pid()::text as backend'

/** The process id in a result of {@link backendQuery}. */
export function backendOf(result: unknown): string {
  return String((result as { readonly rows: readonly { readonly backend?: string }[] }).rows[0]?.backend)
}

const sessions = new Set<Session>()

/**
 * Options that are ignored when deciding whether two clients can share a connection. They do not affect a
 * connection that is already open.
 */
const ofPools = /^(?:max\w*|min|poolSize|\w+TimeoutMillis|allowExitOnIdle|keepAlive|Client)$/u

/**
 * Returns a client that shares its connection with other clients where possible. Two clients share a connection
 * if they have the same connection settings and different table prefixes.
 *
 * A storage and its transport should share a connection. Different services or partitions should not, because a
 * failure of one client ends the connection for all. The prefix tells these cases apart: a storage and its transport
 * have different prefixes, while services and partitions normally have the same one.
 */
export function sharedClient(
  connection: PostgresConnection,
  { tablePrefix, channel }: { readonly tablePrefix: string; readonly channel: string },
  open: () => pg.Client,
): ListenerClient {
  const settings = Object.fromEntries(
    Object.entries(clientConfig(connection)).filter(
      ([name, value]) =>
        value !== undefined &&
        !ofPools.test(name) &&
        !(name === 'application_name' && value === 'litebus-transport'),
    ),
  )
  const session =
    [...sessions].find((one) => !one.members.has(tablePrefix) && isDeepStrictEqual(one.settings, settings)) ??
    openSession(settings, open())
  const { client, members } = session
  const events = new EventEmitter()
  members.set(tablePrefix, events)
  const query: ListenerClient['query'] = (text, values) =>
    text === backendQuery ? session.readBackend() : enqueue(session, text, values)
  const end = (): Promise<unknown> => {
    loseSession(session)
    return client.end()
  }
  return {
    connect: () => (session.connected ??= client.connect()),
    query,
    isBusy: () => session.pending > 0,
    // When a client connects, a pooler reports a made-up process id (`processID`). So there is a pooler if that
    // id differs from the result of `pg_backend_pid()`.
    isPooled: async () =>
      Number(backendOf(await query(backendQuery))) !== (client as { readonly processID?: unknown }).processID,
    on: (event: string, listener: Parameters<EventEmitter['on']>[1]) =>
      events.on(event === 'notification' ? `notification ${channel}` : event, listener),
    end,
    leave() {
      members.delete(tablePrefix)
      return members.size === 0 ? end() : query(`unlisten ${quote(channel)}`)
    },
  }
}

function openSession(settings: object, client: pg.Client): Session {
  const session: Session = {
    settings,
    client,
    members: new Map(),
    last: Promise.resolve(),
    pending: 0,
    readBackend: coalesce(() => enqueue(session, backendQuery)),
  }
  const onLost = loseSession.bind(undefined, session)
  client.on('error', onLost).on('end', onLost)
  client.on('notification', (message) => {
    for (const member of session.members.values()) member.emit(`notification ${message.channel}`, message)
  })
  sessions.add(session)
  return session
}

function enqueue(session: Session, text: string, values?: unknown[]): Promise<unknown> {
  session.pending += 1
  const result = session.last
    .then(() => session.client.query(text, values))
    .finally(() => (session.pending -= 1))
  session.last = result.catch(() => undefined)
  return result
}

/**
 * Stops sharing a connection that is lost or being closed, and emits `end` to all clients that share it. They
 * have to be told at once, because their advisory locks are released with the connection.
 */
function loseSession(session: Session, error?: unknown): void {
  if (sessions.delete(session)) for (const member of session.members.values()) member.emit('end', error)
}
