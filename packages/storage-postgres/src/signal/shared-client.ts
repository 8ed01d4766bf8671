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
  /** By table prefix. */
  readonly members: Map<string, EventEmitter>
  connected?: Promise<unknown>
  /** The last statement. `pg` has deprecated its own queue. */
  last: Promise<unknown>
  /** Statements that are queued or running. */
  pending: number
  readonly readBackend: () => Promise<unknown>
}

/** Checks a connection. Members that send it together share one statement, which starts after all their calls. */
export const backendQuery = 'select pg_backend_pid()::text as backend'

/** The process id in a result of {@link backendQuery}. */
export function backendOf(result: unknown): string {
  return String((result as { readonly rows: readonly { readonly backend?: string }[] }).rows[0]?.backend)
}

const sessions = new Set<Session>()

/** Options that do not affect an open session. */
const ofPools = /^(?:max\w*|min|poolSize|\w+TimeoutMillis|allowExitOnIdle|keepAlive|Client)$/u

/**
 * A client on the same connection as others with these settings and another table prefix, such as a storage and its transport.
 * Services and partitions keep their own, since a failure of one member ends the connection for all.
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
    // A pooler greets its clients with a process id of its own making.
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

/** Members learn of it at once, since their advisory locks end with it. */
function loseSession(session: Session, error?: unknown): void {
  if (sessions.delete(session)) for (const member of session.members.values()) member.emit('end', error)
}
