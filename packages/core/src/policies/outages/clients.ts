/*
 * How each client reports that its server is down, slow or overloaded. The delivery rules of the manual list the same rows.
 *
 * A row requires the members that accompany a code, since an application's own error may have the code 14 or 503 too. Where a client
 * has nothing but a fixed text, that text is compared as a whole. Wrapped errors are opened by the caller.
 */
import { className, codeOf } from '../error-codes.ts'
import type { Failure } from '../failure.ts'
import { isConnectError, isLastingCode, statusesOf, type ClientError } from './client-error.ts'
import { isProviderThrottling } from './http-throttling.ts'

type Rule = (error: ClientError) => Failure | undefined

const down = (code: string): Failure => ({ category: 'DEPENDENCY', code })
const slow = (code: string): Failure => ({ category: 'TIMEOUT', code })

/** Looks up a code among failures that are named after theirs. */
function byCode(...failures: Failure[]): Rule {
  const known = new Map(failures.map((failure) => [failure.code, failure]))
  return (error) => known.get(codeOf(error))
}

/** Looks up the text of an error. Knex puts its statement and a dash before that of a driver. */
function byText(failures: Readonly<Record<string, Failure>>): Rule {
  return ({ message }) =>
    typeof message === 'string'
      ? Object.entries(failures).find(([text]) => message === text || message.endsWith(` - ${text}`))?.[1]
      : undefined
}

function anyOf(...rules: Rule[]): Rule {
  return (error) => rules.map((rule) => rule(error)).find(Boolean)
}

/** Request Timeout, Too Many Requests, and the statuses of gateways and overloaded servers. 505 refuses the request's HTTP version. */
function isOutageStatus(status: number): boolean {
  return status === 408 || status === 429 || (status >= 502 && status < 600 && status !== 505)
}

/**
 * Whether a SQLSTATE is that of a temporarily unavailable server: no connection (08), insufficient resources (53), shutting down or
 * starting (57P), read-only after a failover, session terminated by the server (25P03, 25P04), system error (58).
 */
export function isOutageState(state: string): boolean {
  return /^(?:(?:08|53|58)[0-9A-Z]{3}|57P\d\d|25006|25P0[34])$/u.test(state)
}

const rpcFailures = new Map<unknown, Failure>([
  [4, slow('RPC_DEADLINE_EXCEEDED')],
  [8, down('RPC_RESOURCE_EXHAUSTED')],
  [14, down('RPC_UNAVAILABLE')],
])

/** The libraries of gRPC and Connect also use the code 8 for a message that is too large, which no wait can change. */
const oversizedMessage =
  /^(?:grpc: )?(?:received|sent|attempted to send|trying to send)? ?message .{0,40}larger than /iu

function classifyRpc(code: unknown, text: unknown): Failure | undefined {
  return code === 8 && oversizedMessage.test(String(text)) ? undefined : rpcFailures.get(code)
}

/** Too many connections in all (1040) or of a user (1203), a shutdown (1053), read-only (1836), a session that the server has ended (1927, 4031). */
const mysqlOutages: ReadonlySet<unknown> = new Set([1040, 1053, 1203, 1836, 1927, 4031])
/** An option of the server prevents the statement. Only `read_only`, as after a failover, will pass. */
const mysqlOptionPrevents = 1290

/** The first word of a reply from a server that is loading, failing over or running a long script. */
const redisOutages = /^(?:LOADING|READONLY|MASTERDOWN|CLUSTERDOWN|TRYAGAIN|BUSY)(?= )/u

function classifyRedisReply({ message }: ClientError): Failure | undefined {
  const [word] = redisOutages.exec(String(message)) ?? []
  return word === undefined ? undefined : down(`REDIS_${word}`)
}

/** The rule of each client. The first that matches decides. */
export const clients: Readonly<Record<string, Rule>> = {
  'HTTP clients'(error) {
    const status = statusesOf(error).find(isOutageStatus)
    if (status !== undefined) return down(`HTTP_${String(status)}`)
    return isProviderThrottling(error) ? down('HTTP_THROTTLED') : undefined
  },

  'Node.js': anyOf(
    byCode(
      ...['ECONNREFUSED', 'ECONNRESET', 'ECONNABORTED', 'EPIPE'].map(down),
      ...['EHOSTUNREACH', 'ENETUNREACH', 'ENETDOWN'].map(down),
      ...['ENOTFOUND', 'EAI_AGAIN', 'ESERVFAIL', 'EREFUSED'].map(down),
      // The peer of an HTTP/2 session has reset a stream, or is closing the session.
      ...['ERR_HTTP2_STREAM_ERROR', 'ERR_HTTP2_SESSION_ERROR', 'ERR_HTTP2_GOAWAY_SESSION'].map(down),
      ...['ETIMEDOUT', 'ESOCKETTIMEDOUT'].map(slow),
    ),
    // The reason of `AbortSignal.timeout`. The option `timeout` of ky gives the same name.
    ({ name }) => (name === 'TimeoutError' ? slow('TIMEOUT') : undefined),
  ),

  undici: byCode(
    down('UND_ERR_SOCKET'),
    ...['UND_ERR_CONNECT_TIMEOUT', 'UND_ERR_HEADERS_TIMEOUT', 'UND_ERR_BODY_TIMEOUT'].map(slow),
  ),

  axios(error) {
    // For the timeout of a signal, axios reports only a cancellation, but keeps the signal.
    if (error.code === 'ERR_CANCELED')
      return error.config?.signal?.reason?.name === 'TimeoutError' ? slow('TIMEOUT') : undefined
    const isCut =
      error.code === 'ERR_BAD_RESPONSE' &&
      Number(error.status) < 300 &&
      error.request?.res?.complete === false
    return isCut ? down('HTTP_ANSWER_INCOMPLETE') : undefined
  },

  got: ({ code }) =>
    code === 'ERR_HTTP_CONTENT_LENGTH_MISMATCH' ? down('HTTP_ANSWER_INCOMPLETE') : undefined,

  // Stripe keeps no status if it gets no answer, or one that is not JSON, such as the error page of a gateway.
  Stripe: ({ type, raw }) =>
    type === 'StripeConnectionError' || (type === 'StripeAPIError' && raw?.exception !== undefined)
      ? down('STRIPE_UNAVAILABLE')
      : undefined,

  nodemailer({ command, code, responseCode, originalCode }) {
    if (typeof command !== 'string') return undefined
    // RFC 5321, section 4.2.1: a reply from 400 to 499 is transient, and one from 500 on is permanent.
    if (typeof responseCode === 'number' && responseCode >= 400)
      return responseCode < 500 ? down(`SMTP_${String(responseCode)}`) : undefined
    const isUnreachable = code === 'ESOCKET' || code === 'ECONNECTION' || code === 'EDNS'
    const isLasting = command === 'API' || (typeof originalCode === 'string' && isLastingCode(originalCode))
    return isUnreachable && !isLasting ? down(code) : undefined
  },

  gRPC: ({ code, details, metadata }) =>
    typeof details === 'string' && metadata !== undefined ? classifyRpc(code, details) : undefined,

  'Connect RPC'(error) {
    if (!isConnectError(error)) return undefined
    // For the timeout of a signal, Connect reports a cancellation (1), and keeps only the text of the reason.
    const isTimeout = error.code === 1 && error['rawMessage'] === 'The operation was aborted due to timeout'
    return isTimeout ? slow('TIMEOUT') : classifyRpc(error.code, error['rawMessage'])
  },

  ioredis: anyOf(
    (error) => (error.name === 'ReplyError' ? classifyRedisReply(error) : undefined),
    ({ name }) =>
      name === 'MaxRetriesPerRequestError' || name === 'ClusterAllFailedError'
        ? down('REDIS_UNAVAILABLE')
        : undefined,
    byText({
      'Connection is closed.': down('REDIS_UNAVAILABLE'),
      "Stream isn't writeable and enableOfflineQueue options is false": down('REDIS_UNAVAILABLE'),
      'Command timed out': slow('REDIS_TIMEOUT'),
    }),
  ),

  'node-redis'(error) {
    const name = className(error)
    if (name === 'SIMPLEERROR' || name === 'BLOBERROR') return classifyRedisReply(error)
    return ['SOCKETCLOSEDUNEXPECTEDLYERROR', 'CLIENTOFFLINEERROR', 'ROOTNODESUNAVAILABLEERROR'].includes(name)
      ? down('REDIS_UNAVAILABLE')
      : undefined
  },

  // Prisma's adapter has the SQLSTATE in `originalCode`.
  PostgreSQL({ severity, code, kind, originalCode }) {
    const state = typeof severity === 'string' && kind === undefined ? code : kind && originalCode
    return typeof state === 'string' && isOutageState(state) ? down(`SQLSTATE_${state}`) : undefined
  },

  pg: byText({
    'Connection terminated unexpectedly': down('CONNECTION_CLOSED'),
    'Client has encountered a connection error and is not queryable': down('CONNECTION_CLOSED'),
    'Connection terminated due to connection timeout': slow('CONNECT_TIMEOUT'),
    'timeout exceeded when trying to connect': slow('CONNECT_TIMEOUT'),
    'timeout expired': slow('CONNECT_TIMEOUT'),
    'Query read timeout': slow('QUERY_TIMEOUT'),
  }),

  'postgres.js': byCode(
    ...['CONNECTION_CLOSED', 'CONNECTION_DESTROYED', 'CONNECTION_ENDED'].map(down),
    slow('CONNECT_TIMEOUT'),
  ),

  mysql2: anyOf(
    byCode(down('PROTOCOL_CONNECTION_LOST')),
    byText({ "Can't add new command when connection is in closed state": down('PROTOCOL_CONNECTION_LOST') }),
    ({ errno, sqlState, message }) =>
      typeof sqlState === 'string' &&
      (mysqlOutages.has(errno) || (errno === mysqlOptionPrevents && /read[-_]only/u.test(String(message))))
        ? down(`MYSQL_${String(errno)}`)
        : undefined,
  ),

  Prisma({ name, cause, clientVersion, code, errorCode = code, message }) {
    const { kind } = Object(cause) as ClientError
    const isDown = ['DatabaseNotReachable', 'ConnectionClosed', 'SocketTimeout', 'TooManyConnections']
    if (name === 'DriverAdapterError')
      return isDown.includes(String(kind)) ? down('DATABASE_UNAVAILABLE') : undefined
    if (typeof clientVersion !== 'string') return undefined
    // P2028 also stands for a transaction that has run for too long.
    if (code === 'P2028' && String(message).endsWith('Unable to start a transaction in the given time.'))
      return slow(code)
    return byCode(
      ...['P1001', 'P1017', 'P2037'].map(down),
      ...['P1002', 'P1008', 'P2024'].map(slow),
    )({ code: errorCode })
  },
}
