import type { IncomingMessage, ServerResponse } from 'node:http'
import type { OperationsOptions } from '@litebus/operations'

/**
 * What a user may do. `view` opens the pages and is required for everything else, `payloads` shows message bodies and
 * headers, and `act` allows redrives, pauses and resumes.
 */
export type Permission = 'view' | 'payloads' | 'act'

/** An authenticated user. */
export interface Access {
  /** The user's name, for the audit. */
  readonly actor: string
  /** What the user may do. */
  readonly permissions: readonly Permission[]
}

/** Options of {@link createConsole}. */
export interface ConsoleOptions<Context = unknown> extends OperationsOptions {
  /**
   * Identifies the user of each request; `undefined` refuses it. `context` is the framework's own request as passed to
   * `node`, or the second argument of `fetch`. It must not read the request body.
   */
  readonly authorize: (request: Request, context: Context) => Access | undefined | Promise<Access | undefined>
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
