import type { IncomingMessage, ServerResponse } from 'node:http'
import type { OperationsOptions } from '@litebus/operations'

/**
 * What a user may do. `view` opens the pages and is required for everything else, `payloads` shows message bodies,
 * headers and error texts, and `act` allows the changes that lose no data.
 */
export type Permission = 'view' | 'payloads' | 'act'

/** `edit`, together with `payloads`, allows correcting a payload. `purge` allows deleting messages, timers and subscriptions. */
export type DataPermission = 'edit' | 'purge'

/** An authenticated user. */
export interface Access {
  /** The user's name, for the audit. */
  readonly actor: string
  /** What the user may do. */
  readonly permissions: readonly Permission[]
  /** Whether the user may change or delete data. `permissions` never implies these. @defaultValue none */
  readonly dataPermissions?: readonly DataPermission[] | undefined
  /** Whether the user may run succeeded messages again, in the services where the user has `act`. @defaultValue false */
  readonly mayRerun?: boolean | undefined
  /** Whether the user may send signals to workflows, where the user has `act`. @defaultValue false */
  readonly maySignal?: boolean | undefined
  /** Whether the user may pause and resume a contract, and so its publishing, where the user has `act`. @defaultValue false */
  readonly mayPauseContracts?: boolean | undefined
  /** Replaces both lists for the named services. An empty list hides a service. @defaultValue none */
  readonly permissionsByService?:
    Readonly<Record<string, readonly (Permission | DataPermission)[]>> | undefined
}

/** One of the `otherServices`. It shares only the logger and the clock of the console. */
export type ConsoleService = Omit<OperationsOptions, 'logger' | 'clock' | 'hideErrorTexts' | 'words'>

/** What the option `links` knows of a message. Minor releases may add members. */
export interface LinkedMessage {
  /** The id of its row. */
  readonly id: string
  /** The sender's id, if it is stored under another one. */
  readonly sourceId?: string
  /** Its correlation id. */
  readonly correlationId?: string
  /** The id of the message that caused it. */
  readonly causationId?: string
  /** The name of its contract. */
  readonly contract: string
  /** Its handler group, or `default`. */
  readonly group: string
  /** Its tenant. */
  readonly tenantId?: string
  /** The name of its service, if the console has one. */
  readonly service?: string
  /** When it was stored. */
  readonly createdAt: Date
  /** When it succeeded or was dead-lettered. */
  readonly endedAt?: Date
  /** A minute before it was stored, in milliseconds since the epoch. */
  readonly fromMs: number
  /** A minute after its end or, while it is unfinished, a minute from now. */
  readonly toMs: number
}

/** A link on the page of a message. */
export interface MessageLink {
  /** Its text. */
  readonly label: string
  /** An absolute `http` or `https` URL. A link with any other is left out. */
  readonly url: string
}

/** Options of {@link createConsole}. */
export interface ConsoleOptions<Context = unknown> extends Omit<
  OperationsOptions,
  'hideErrorTexts' | 'words'
> {
  /** The name of the service of `storage`. Required with `otherServices`. @defaultValue none */
  readonly service?: string | undefined
  /** More services by name. A search follows messages through all that the user may view. @defaultValue none */
  readonly otherServices?: Readonly<Record<string, ConsoleService>> | undefined
  /**
   * Identifies the user of each request; `undefined` refuses it. `context` is the framework's own request as passed to
   * `node`, or the second argument of `fetch`. It must not read the request body.
   */
  readonly authorize: (request: Request, context: Context) => Access | undefined | Promise<Access | undefined>
  /** Adds the page "New job" for the users who have `act`, in all services. @defaultValue false */
  readonly allowSend?: boolean | undefined
  /** Returns up to 20 links for the page of a message, such as to its logs. All who may view it see them. @defaultValue none */
  readonly links?: ((message: LinkedMessage) => readonly MessageLink[]) | undefined
  /** Shown on every page, such as the service and its environment. @defaultValue none */
  readonly title?: string | undefined
  /**
   * The console's public origins, such as `http://ops.internal`. Needed only without HTTPS, behind a proxy that
   * forwards neither `Host` nor `X-Forwarded-Host`.
   * @defaultValue none
   */
  readonly origins?: readonly string[] | undefined
}

/** A request of `node:http`, Express or Fastify. */
export type NodeRequest = (IncomingMessage | { readonly raw: IncomingMessage }) & { readonly body?: unknown }

/** A response of `node:http` or Express, or a reply of Fastify. */
export type NodeResponse = ServerResponse | { readonly raw: ServerResponse; hijack(): unknown }

/** The console. It needs one route for GET and POST, at any path: the query string selects pages and assets. */
export interface OperationsConsole<Context = unknown> extends AsyncDisposable {
  /** The Fetch handler. `context` is passed to `authorize`. */
  readonly fetch: (request: Request, context?: Context) => Promise<Response>
  /** The handler for `node:http`, Express, Fastify and NestJS. The body may have been parsed already. */
  readonly node: (request: NodeRequest, response: NodeResponse) => Promise<void>
  /** Stops running redrives after their current batch, and refuses new ones. Does not close the storage. */
  close(): Promise<void>
}
