import type { StoredMessage } from '@litebus/core'
import { shortLived, type Mutable } from '@litebus/core/adapter'

/** When a body received as text is converted to bytes. */
export type BodiesAre = 'madeOnDemand' | 'madeAtOnce'

/**
 * Adds the body, as the driver returned it, to a message. JSON handlers read the text, so bytes are created lazily,
 * since creating them costs more than all other fields. A relay reads every body, so it gets bytes eagerly and avoids
 * the getter's cost.
 */
export function withBody(
  fields: Pick<StoredMessage, 'id' | 'contractName' | 'contractVersion' | 'createdAt'>,
  received: unknown,
  bodies: BodiesAre = 'madeOnDemand',
): Mutable<StoredMessage> {
  if (typeof received !== 'string') {
    return { ...fields, body: received instanceof Uint8Array ? Buffer.from(received) : Buffer.alloc(0) }
  }
  const { id, contractName, contractVersion, createdAt } = fields
  if (bodies === 'madeAtOnce') {
    // Omit the text, or both forms would be retained, and copied by the garbage collector, until the message is
    // settled.
    return shortLived({ id, contractName, contractVersion, createdAt, body: Buffer.from(received, 'utf8') })
  }
  const message = shortLived({ id, contractName, contractVersion, createdAt, text: received })
  return Object.defineProperty(message, 'body', bodyOfText) as typeof message & { body: Uint8Array }
}

/** One shared getter, installed as an own enumerable property so that copies of a message include the body. */
const bodyOfText: PropertyDescriptor & ThisType<Mutable<StoredMessage>> = {
  configurable: true,
  enumerable: true,
  get() {
    const body = Buffer.from(this.text ?? '', 'utf8')
    Object.defineProperty(this, 'body', { value: body, enumerable: true })
    return body
  },
}
