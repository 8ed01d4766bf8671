/* The members in which clients report a failure. Any of them may be absent, or have another type. */

/** A thrown object, or one that it wraps. */
export interface ClientError {
  readonly name?: unknown
  readonly message?: unknown
  readonly code?: unknown
  readonly cause?: unknown
  /** A `Response` of `fetch`, axios and Octokit. */
  readonly status?: unknown
  /** A `Headers` object, or a record with names in lower case. */
  readonly headers?: unknown
  /** ky has a `Response` here, and got has a response of Node. */
  readonly response?: { readonly headers?: unknown } | null
  /** The request of Node that axios has made, with its response. */
  readonly request?: { readonly res?: { readonly complete?: unknown } | null } | null
  /** The options of a request of axios. */
  readonly config?: { readonly signal?: { readonly reason?: ClientError | null } | null } | null
  /** Stripe's original error, if the answer was not JSON. */
  readonly raw?: { readonly exception?: unknown } | null
  /** Prisma keeps the error of its driver here. */
  readonly meta?: { readonly driverAdapterError?: unknown } | null
  readonly [member: string]: unknown
}

/** Where clients keep the HTTP status of an answer, the most direct place first. */
export const statusPaths: readonly (readonly string[])[] = [
  ['status'],
  ['statusCode'],
  ['response', 'status'],
  ['response', 'statusCode'],
  ['$metadata', 'httpStatusCode'],
]

/** The HTTP statuses that an error has. */
export function statusesOf(error: ClientError): number[] {
  const found = statusPaths.map((path) =>
    path.reduce<unknown>((holder, name) => (Object(holder) as ClientError)[name], error),
  )
  // SendGrid has the status in `code`, and a `response` without one.
  const { code, response } = error
  const isInCode = typeof code === 'number' && !found.some(Boolean) && response?.headers !== undefined
  return (isInCode ? [code] : found).filter((one): one is number => typeof one === 'number' && one >= 100)
}

/** Reads a header from a `Headers` object, or from a record with names in lower case. */
export function headerOf(headers: unknown, name: string): unknown {
  const record = Object(headers) as Readonly<Record<string, unknown>>
  return (typeof record['get'] === 'function' ? (headers as Headers).get(name) : record[name]) ?? undefined
}

/** Every error of Connect RPC has this name, also a refusal. */
export function isConnectError({ name, code }: ClientError): boolean {
  return name === 'ConnectError' && typeof code === 'number'
}

const lastingCodes =
  /^(?:ERR_INVALID_|ERR_HTTP2_INVALID_(?:CONNECTION_HEADERS|HEADER_VALUE|PSEUDOHEADER)|ERR_HTTP2_HEADER_SINGLE_VALUE|UND_ERR_(?:INVALID_ARG|NOT_SUPPORTED|REQ_|HEADERS_OVERFLOW)|ERR_(?:SSL|TLS|OSSL)_|Z_|UNABLE_TO_|INVALID_(?:CA|PURPOSE)$|HOSTNAME_MISMATCH$|PATH_LENGTH_EXCEEDED$)|CERT|CRL/u

/** Whether a code of Node, zlib or OpenSSL stands for a request that no server would accept, a corrupt body, or a failed TLS handshake. */
export function isLastingCode(code: string): boolean {
  return lastingCodes.test(code)
}
