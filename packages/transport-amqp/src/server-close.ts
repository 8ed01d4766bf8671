/** The broker's reason for closing a channel or refusing an operation. */
export interface ServerClose {
  /** Reply code: 403 access refused, 404 not found, 405 resource locked, 406 precondition failed, others. */
  readonly code: number | undefined
  /** The text of the broker, without the prefix of the client. */
  readonly text: string
  /** The exchange that it names, if any. */
  readonly exchange?: string
  /** The refused routing key, if the refusal covers only one key of that exchange. */
  readonly topic?: string
  /** True if the queue does not exist; false if its node is merely down. */
  readonly queueMissing: boolean
  /** True if the queue exists but is exclusive to the connection that declared it. */
  readonly isExclusive: boolean
  /** True if the user lacks a permission, so a retry would not help. Code 403 has other causes too. */
  readonly isForbidden: boolean
  /** True when it closed the channel because a delivery was held longer than its consumer timeout. */
  readonly consumerTimeout: boolean
  /** Largest body that the broker takes, when it closed the channel because of a larger one. */
  readonly maxMessageBytes?: number
  /** True if a declaration conflicts with an existing queue or exchange of the same name. */
  readonly inequivalent: boolean
}

/**
 * Whether a passive declare was forbidden. RabbitMQ 4.2.6 and 4.3.0 require the configure permission for it, other
 * versions none, so the refusal says nothing about whether the resource exists or may be used.
 */
export function mayNotLook({ code }: Pick<ServerClose, 'code'>): boolean {
  return code === 403
}

const quotedMessage = /with message "(?<text>.*)"\s*$/su
const tooLarge = /message size \d+ (?:is )?larger than (?:configured )?max size (?<bytes>\d+)/u
const namedTopic = /\baccess to topic '(?<topic>[^']*)' in exchange /u
const namedExchange = /\bexchange '(?<exchange>[^']*)' in vhost/u

/**
 * Parses the client's error for a close frame. It matches the texts of RabbitMQ 3.8 to 4.x; an unknown text yields no
 * details and never throws.
 */
export function readServerClose(error: unknown): ServerClose {
  // Not by instanceof: errors of the runtime itself may come from another realm.
  const given = error as { readonly message?: unknown; readonly code?: unknown } | null | undefined
  const message = typeof given?.message === 'string' ? given.message : ''
  const code = given?.code
  const text = quotedMessage.exec(message)?.groups?.['text'] ?? message
  const exchange = namedExchange.exec(text)?.groups?.['exchange']
  const topic = namedTopic.exec(text)?.groups?.['topic']
  const maxBytes = code === 406 ? tooLarge.exec(text)?.groups?.['bytes'] : undefined
  return {
    code: typeof code === 'number' ? code : undefined,
    text,
    ...(exchange === undefined ? {} : { exchange }),
    ...(topic === undefined ? {} : { topic }),
    ...(maxBytes === undefined ? {} : { maxMessageBytes: Number(maxBytes) }),
    queueMissing: code === 404 && text.includes('no queue '),
    isExclusive: code === 405,
    isForbidden: code === 403 && text.includes('refused for user'),
    consumerTimeout: code === 406 && text.includes('delivery acknowledgement on channel'),
    inequivalent: code === 406 && text.includes('inequivalent arg'),
  }
}
