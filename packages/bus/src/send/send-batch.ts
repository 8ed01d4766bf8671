import {
  ArgumentError,
  type BusContext,
  type ContractWithInput,
  type MessageContract,
  type Payload,
  type PayloadOf,
  type SendOptions,
  type SendReceipt,
  type WriteOptions,
} from '@litebus/core'
import { definedOptions, toCaller } from '@litebus/core/adapter'
import { inheritedBy } from './delay.ts'
import { batchSlot, writeInRounds, type Slotted } from './write-rounds.ts'

/** One message of {@link sendBatch} or {@link publishBatch}. */
export interface BatchEntry<T> {
  /** The payload. */
  readonly message: T
  /** Overrides the options of the batch; headers are merged. */
  readonly options?: Omit<SendOptions<never>, 'transaction'>
}

/** Stores up to 10 000 messages through a bus, a handler's context or a `LiteBusService`. Returns receipts in their order. */
export type SendBatch<TMethod extends 'send' | 'publish'> = <
  TTransaction,
  T,
  TInput = T,
  TContract extends MessageContract<unknown> = never,
>(
  sender: Pick<BusContext<TTransaction>, TMethod>,
  contract: MessageContract<T> | ContractWithInput<unknown, TInput> | TContract,
  entries: readonly BatchEntry<Payload<TInput> | PayloadOf<TContract>>[],
  options?: Omit<SendOptions<NoInfer<TTransaction>>, 'messageId' | 'idempotency' | 'sendKey'>,
) => Promise<SendReceipt[]>

/** Like `send` for each entry, but stores all of them or none, in one statement. */
export const sendBatch: SendBatch<'send'> = (sender, contract, entries, options) =>
  toCaller(sendAll((message, own) => sender.send<unknown>(contract, message, own), entries, options))

/** Like `publish` for each entry, but stores all of them or none, in one statement. */
export const publishBatch: SendBatch<'publish'> = (sender, contract, entries, options) =>
  toCaller(sendAll((message, own) => sender.publish<unknown>(contract, message, own), entries, options))

const maxEntries = 10_000

async function sendAll(
  send: (message: unknown, options: Slotted<WriteOptions>) => Promise<SendReceipt>,
  entries: readonly BatchEntry<unknown>[],
  common: WriteOptions = {},
): Promise<SendReceipt[]> {
  const fault = faultOf(entries, common)
  if (fault !== undefined) throw new ArgumentError(`${fault}. Nothing was written`)
  return writeInRounds(
    entries.map(({ message, options = {} }) => (slot) => {
      const headers = common.headers && { headers: { ...common.headers, ...options.headers } }
      // An undefined option is passed on, for the check of `send`, unless the batch has a value for it.
      return send(message, {
        ...options,
        ...inheritedBy(options, common),
        ...definedOptions<WriteOptions>(options),
        ...headers,
        [batchSlot]: slot,
      })
    }),
  )
}

function faultOf(entries: unknown, common: unknown): string | undefined {
  if (!Array.isArray(entries)) return `expected a list of entries, found ${typeof entries}`
  if (entries.length > maxEntries)
    return `expected at most ${String(maxEntries)} entries, found ${String(entries.length)}; send several batches in one transaction`
  const index = entries.findIndex((entry) => !isEntry(entry))
  if (index >= 0)
    return `expected entries as { message, options }, found another value at index ${String(index)}`
  if (!isObject(common)) return 'expected an object as the options of a batch, found another value'
  const identity = ['messageId', 'idempotency', 'sendKey'].find((name) => name in common)
  return identity && `expected ${identity} in the options of each entry, found it in those of the batch`
}

function isEntry(entry: unknown): boolean {
  if (!isObject(entry) || !('message' in entry)) return false
  return Object.entries(entry).every(
    ([name, value]) =>
      name === 'message' || (name === 'options' && isObject(value === undefined ? {} : value)),
  )
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}
