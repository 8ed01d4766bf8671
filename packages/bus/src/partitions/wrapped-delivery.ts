/* The row in which home keeps a delivery. Only the payload within it is encrypted, so that forwarding needs no key. */
import {
  defineContract,
  type HandlerContext,
  type MessageContract,
  type MessageFilter,
  type StoredMessage,
  type WriteItem,
  type WriteOptions,
} from '@litebus/core'
import {
  uuidV7,
  definedOptions,
  unplacedMessages,
  envelopePrefix,
  isEncrypted,
  keyIdOf,
  wiringOf,
  withWiring,
  type WiredWriteOptions,
} from '@litebus/core/internal'
import type { cipherOf } from '@litebus/processing/internal'

/** What the row cannot carry as its own metadata. */
export interface Wrapped {
  /** Names the key of the payload, if any; see `wrapperStart`. Earlier releases omit it, and encrypt the whole row. */
  readonly key?: string
  readonly contract: Pick<MessageContract<unknown>, 'name' | 'version'>
  /** In Base64. */
  readonly body: string
  readonly identity: Pick<WriteOptions, 'messageId' | 'idempotency'>
  readonly sagaRequests?: string | undefined
  /** Milliseconds since the epoch. */
  readonly dueAt?: number | undefined
}

/** The handler group of wrapped deliveries. It has no subscription, so that no publisher can write to it. */
export const unplacedGroup: string = unplacedMessages.group

/** Selects those that have yet to be forwarded. */
export const waitingInHome: Pick<MessageFilter, 'groups' | 'states'> = {
  groups: [unplacedGroup],
  states: ['awaiting', 'leased', 'retryScheduled'],
}

/** Their contract. */
export const unplacedContract: MessageContract<Wrapped> = defineContract<Wrapped>({
  name: unplacedMessages.contract,
  version: 1,
})

/** The version with `dueAt`, which earlier releases would ignore. A delay in home would hold the timers of the partition. */
const delayedContract = defineContract<Wrapped>({ name: unplacedMessages.contract, version: 2 })

/** Both versions. */
export const unplacedContracts: readonly MessageContract<Wrapped>[] = [unplacedContract, delayedContract]

/** Wraps a delivery under a new id, with the bytes that its partition would store. The partition recognizes a duplicate. */
export async function wrap(
  { contract: { name, version }, options = {} }: WriteItem,
  cipher: ReturnType<typeof cipherOf>,
  now: number,
): Promise<WriteItem> {
  const {
    body: received = new Uint8Array(),
    messageId = uuidV7(),
    idempotency,
    visibility,
    ...metadata
  } = options
  const row = {
    id: messageId,
    contractName: name,
    contractVersion: version,
    body: received,
    tenantId: options.tenantId ?? '',
  }
  const { body } = isEncrypted(received) ? row : await cipher.encryptMessage(row, 'brief')
  const keyId = keyIdOf(body)
  const message: Wrapped = {
    key: keyId === undefined ? '' : `${envelopePrefix}~${keyId}~`,
    contract: { name, version },
    body: Buffer.from(body).toString('base64'),
    identity: definedOptions<Wrapped['identity']>({ messageId, idempotency }),
    sagaRequests: wiringOf(options).sagaRequests,
    dueAt: visibility && ('at' in visibility ? visibility.at.getTime() : now + visibility.afterMs),
  }
  return {
    contract: visibility === undefined ? unplacedContract : delayedContract,
    message,
    options: withWiring(
      { ...metadata, body: Buffer.from(JSON.stringify(message)) },
      { sagaRequests: undefined },
    ),
  }
}

/** The write of a wrapped delivery to its partition. */
export function unwrap(
  { contract, body, identity, sagaRequests, dueAt }: Wrapped,
  row: HandlerContext | StoredMessage,
): WriteItem {
  const { sourceId, tenantId, orderingKey, correlationId, causationId, replayId, trace, headers } = row
  const options = definedOptions<WiredWriteOptions>({
    sourceId,
    tenantId,
    orderingKey,
    correlationId,
    causationId,
    replayId,
    trace,
    headers,
    messageId: 'messageId' in row ? row.messageId : row.id,
    ...identity,
    body: Buffer.from(body, 'base64'),
    visibility: dueAt === undefined ? undefined : { at: new Date(dueAt) },
    bodyIsValidated: true,
  })
  return { contract, message: undefined, options: withWiring(options, { sagaRequests }) }
}

/** The same for a row that is not leased. Undefined if it is damaged, or of an earlier release, which may have delayed it. */
export function unwrapStored(row: StoredMessage): WriteItem | undefined {
  try {
    const wrapped = JSON.parse(Buffer.from(row.body).toString()) as Wrapped
    return wrapped.key === undefined ? undefined : unwrap(wrapped, row)
  } catch {
    return undefined
  }
}
