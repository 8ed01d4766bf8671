/*
 * A delivery that cannot become an ordinary inbox row, for example for lack of a contract or an id, is stored under a
 * reserved contract with its bytes and headers. The handler of that contract maps it again. If that fails, the row
 * becomes a dead letter that names the cause; after the configuration is corrected, a redrive delivers the message.
 */
import { createHash } from 'node:crypto'
import {
  reject,
  wireHeaders,
  type AnyMessageHandler,
  type InboundMessage,
  type PayloadSerializer,
  type WriteItem,
} from '@litebus/core'
import { readLenientText, storableId } from '@litebus/core/adapter'
import {
  definedOptions,
  errorText,
  findHeader,
  isReservedHeader,
  applicationHeaders,
  isEncrypted,
  propertiesHeader,
  receivedPrefix,
  unreadableContract,
  type WiredWriteOptions,
} from '@litebus/core/internal'
import { failureOfRefusal, keepsTenant, orderingKeyOf } from '@litebus/delivery/internal'
import { IngressAckPolicy } from './ingress-ack-policy.ts'
import { acceptOne } from './acceptor.ts'
import type { ResolvedIngressOptions } from './ingress-options.ts'
import type { MapDelivery, Received } from './map-delivery.ts'
import { nameRows } from './row-names.ts'

/** The stored header that names the source. */
const sourceHeader = 'received-from'

/** What the broker said about a delivery, apart from its headers. */
interface DeliveryProperties
  extends
    Omit<Received, 'message'>,
    Pick<InboundMessage, 'messageId' | 'orderingKey' | 'contentType' | 'routingKey'> {
  /** Hash of the tenant header, to detect that the stored header is not the one received. */
  readonly tenant?: string
}

/** The write that keeps an unreadable delivery. It has no ordering key, since a redrive appends it to its key. */
export async function unreadableItem(
  delivery: Received,
  { source, cipher }: ResolvedIngressOptions,
): Promise<WriteItem> {
  const { message } = delivery
  const { body } = message
  const properties = definedOptions<DeliveryProperties>({
    identity: storableId(delivery.identity),
    formerIdentity: storableId(delivery.formerIdentity),
    deliveryId: storableId(delivery.deliveryId),
    messageId: storableId(message.messageId),
    orderingKey: storableId(message.orderingKey),
    contentType: storableId(message.contentType),
    routingKey: message.routingKey === '' ? '' : storableId(message.routingKey),
    tenant: tenantDigest(message),
  })
  const entries = Object.entries(message.headers)
  const needsPrefix = (name: string): boolean => isReservedHeader(name) || name.startsWith(propertiesHeader)
  // Headers past the bounds are omitted, so the important ones come first.
  const { headers } = applicationHeaders({
    [sourceHeader]: source,
    [propertiesHeader]: JSON.stringify(properties),
    ...Object.fromEntries(
      entries.filter(([name]) => needsPrefix(name)).map(([name, value]) => [receivedPrefix + name, value]),
    ),
    ...Object.fromEntries(entries.filter(([name]) => !needsPrefix(name))),
  })
  const sourceId =
    storableId(readLenientText(message.headers, wireHeaders.messageId)) ??
    properties.identity ??
    properties.deliveryId ??
    properties.messageId
  // The content is part of the id: one cause of an unreadable delivery is an id that another message has.
  const contract = readLenientText(message.headers, wireHeaders.contractName)
  const digest = createHash('sha256')
    .update(JSON.stringify([sourceId, contract, properties.tenant]))
    .update(
      cipher.encrypts && !isEncrypted(body)
        ? await cipher.digest(`unreadable ${sourceId ?? ''}`, body)
        : body,
    )
    .digest('hex')
  const messageId = sourceId === undefined ? undefined : nameRows(source).idOf(`unreadable ${digest}`)
  const options = definedOptions<WiredWriteOptions>({
    body,
    bodyIsValidated: true,
    headers,
    messageId,
    sourceId,
  })
  return { contract: unreadableContract, message: undefined, options }
}

function tenantDigest({ headers }: InboundMessage): string | undefined {
  if ((findHeader(headers, wireHeaders.tenantId) ?? undefined) === undefined) return undefined
  return createHash('sha256')
    .update(readLenientText(headers, wireHeaders.tenantId) ?? '')
    .digest('hex')
}

/** The delivery that a row was made from; undefined if its properties or its trusted tenant could not be stored. */
function restore(
  body: Uint8Array,
  { [propertiesHeader]: json, [sourceHeader]: destination = '', ...stored }: Readonly<Record<string, string>>,
  options: ResolvedIngressOptions,
): Received | undefined {
  if (json === undefined) return undefined
  const { tenant, identity, formerIdentity, deliveryId, ...rest } = JSON.parse(json) as DeliveryProperties
  const headers = Object.fromEntries(
    Object.entries(stored).map(([name, value]) => [
      name.startsWith(receivedPrefix) ? name.slice(receivedPrefix.length) : name,
      value,
    ]),
  )
  const message: InboundMessage = { ...rest, destination, body, headers }
  if (keepsTenant(options) && tenantDigest(message) !== tenant) return undefined
  return definedOptions<Received>({ message, identity, formerIdentity, deliveryId })
}

const bytes: PayloadSerializer = {
  contentType: 'application/octet-stream',
  serialize: (body) => body as Uint8Array,
  deserialize: (body) => body,
}

/** Creates the handler of the rows that {@link unreadableItem} writes. */
export function createUnreadableHandler(
  map: MapDelivery,
  options: ResolvedIngressOptions,
): AnyMessageHandler {
  const { idOf } = nameRows(options.source)
  return {
    contract: { ...unreadableContract, serializer: bytes },
    async handle(body: Uint8Array, { headers, messageId }) {
      const delivery = restore(body, headers, options)
      if (delivery === undefined) {
        const reason = `expected the ids and the header ${wireHeaders.tenantId} to be short text, found other values; publish the message again`
        return reject({ code: 'INBOX_INGRESS_REFUSED', reason })
      }
      try {
        const item = await map(delivery, true)
        if (item === 'ignored') return undefined
        // A delivery without an id gets one that is the same on each attempt.
        await acceptOne(options, { ...item, options: { messageId: idOf(messageId), ...item.options } })
        return undefined
      } catch (error) {
        if (IngressAckPolicy.shouldRequeue(error, true)) throw error
        const order =
          orderingKeyOf(delivery) === undefined
            ? ''
            : '. It does not block its ordering key: a redrive delivers it after newer messages'
        return reject({ code: failureOfRefusal(error).code, reason: (errorText(error) ?? '') + order })
      }
    },
  }
}

/** Combines the `unreadableHandler` of several ingresses that share an inbox, given by their source. */
export function combineUnreadableHandlers(
  bySource: ReadonlyMap<string, AnyMessageHandler | undefined>,
): AnyMessageHandler {
  return {
    contract: { ...unreadableContract, serializer: bytes },
    handle(body, context) {
      const handler = bySource.get(context.headers[sourceHeader] ?? '')
      if (handler !== undefined) return handler.handle(body, context)
      const reason =
        'expected an instance that consumes the source of this unreadable delivery, found one that does not; redrive it to see the cause'
      return reject({ code: 'INBOX_INGRESS_REFUSED', reason })
    },
  }
}
