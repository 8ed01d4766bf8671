/* How the tools of an operator learn which rows `bus.send` would write. */
import type { MessageContract, SendOptions, EncryptionOptions } from '@litebus/core'
import type { NewMessage, SubscriptionSnapshot } from '@litebus/core/adapter'

/** Runs the sends of a bus up to their write. It uses neither the storage nor the transport of that bus. */
export interface SendDrafts {
  /** The option of the bus. */
  readonly service: string | undefined
  /** The option of the bus. */
  readonly encryption: EncryptionOptions | undefined
  /** The limit on a payload. Absent if send middleware or a serializer may shrink it first. */
  readonly maxMessageBytes?: number
  /** The contracts that `send` writes to the inbox. */
  readonly contracts: readonly Pick<MessageContract<unknown>, 'name' | 'version' | 'schema'>[]
  /** The rows of one message, if the storage had these subscriptions. The send middleware of the bus runs. */
  rowsOf(
    contract: { readonly name: string; readonly version: number },
    message: unknown,
    options: SendOptions<never>,
    recorded: SubscriptionSnapshot,
  ): Promise<readonly NewMessage[]>
}
