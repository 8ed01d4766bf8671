import {
  defineContract,
  isLiteBusError,
  jsonSerializer,
  reject,
  type AnyMessageHandler,
  type HandlerContext,
  type HandlerResult,
  type MessageContract,
  type MessageSender,
} from '@litebus/core'
import { sqlRequests } from '@litebus/core/adapter'

/** The body that `enqueue` stores. Its other arguments are in the metadata of the row. */
interface SqlRequest {
  readonly payload: unknown
  readonly idempotencyKey: string | null
  /** Milliseconds since the epoch. */
  readonly runAt: number | null
  /** Set when the body is parsed. */
  readonly hasRoundedInteger: boolean
}

/** Errors of a send that another attempt would repeat. */
const permanentCodes: readonly string[] = ['PAYLOAD_INVALID', 'ARGUMENT_INVALID', 'IDEMPOTENCY_CONFLICT']

/** The handler that sends or publishes the requests for a contract, under the id that `enqueue` has returned. */
export function requestHandler<TTransaction>(
  contract: MessageContract<unknown>,
  { method, transactional }: { readonly method: 'send' | 'publish'; readonly transactional: boolean },
): AnyMessageHandler<TTransaction> {
  const handle = async (
    request: SqlRequest,
    context: HandlerContext<TTransaction>,
  ): Promise<HandlerResult> => {
    const { payload, idempotencyKey: key, runAt } = request
    const { sourceId: messageId, orderingKey, headers } = context
    if (request.hasRoundedInteger)
      return reject({
        code: 'PAYLOAD_INVALID',
        reason: 'expected integers up to 2^53, found one that JavaScript would round; cast it to text in SQL',
      })
    try {
      await (context as typeof context & MessageSender<TTransaction>)[method](contract, payload, {
        ...(orderingKey !== undefined && { orderingKey }),
        ...(messageId !== undefined && { messageId, keepsFirstBody: true }),
        ...(Object.keys(headers).length > 0 && { headers }),
        ...(key != null && { idempotency: { key } }),
        ...(runAt != null && { at: new Date(runAt) }),
      })
      return undefined
    } catch (error) {
      if (!isLiteBusError(error) || !permanentCodes.includes(error.code)) throw error
      return reject({ code: error.code, reason: error.message })
    }
  }
  return { contract: requestContractOf(contract), group: sqlRequests.group, transactional, handle }
}

/** Has the versions of the contract, so that a request of a newer one waits, and one of an older one is upcast. */
function requestContractOf({
  name,
  version,
  upcast = {},
}: MessageContract<unknown>): MessageContract<SqlRequest> {
  return defineContract<SqlRequest>({
    name: sqlRequests.prefix + name,
    version,
    upcast: Object.fromEntries(
      Object.entries(upcast).map(([from, lift]) => [
        from,
        async (request: unknown) => ({
          ...(request as SqlRequest),
          payload: await lift((request as SqlRequest).payload),
        }),
      ]),
    ),
    serializer: {
      ...jsonSerializer,
      deserialize: (body) => parseRequest(Buffer.from(body).toString()),
      deserializeText: parseRequest,
    },
  })
}

/** `to_json` writes a `bigint` as a number, and a rounded id would name another row. */
function parseRequest(text: string): SqlRequest {
  let hasRoundedInteger = false
  const check = (_key: string, value: unknown, { source = '' }: { source?: string } = {}): unknown => {
    hasRoundedInteger ||= /^-?\d+$/u.test(source) && !Number.isSafeInteger(value)
    return value
  }
  const request = JSON.parse(text, /\d{16}/u.test(text) ? check : undefined) as SqlRequest
  return { ...request, hasRoundedInteger }
}
