import {
  ArgumentError,
  type BatchEntry,
  type SendMessage,
  type SendMessages,
  type SendReceipt,
  type WriteOptions,
} from '@litebus/core'
import { definedOptions, toCaller } from '@litebus/core/adapter'
import { inheritedBy } from './delay.ts'
import { batchSlot, writeInRounds, type Slotted } from './write-rounds.ts'

/** Makes `sendBatch` of `send`, or `publishBatch` of `publish`. */
export function batchMethod<TTransaction, Kind extends 'send' | 'publish'>(
  sender: Readonly<Record<Kind, SendMessage<TTransaction>>>,
  kind: Kind,
): SendMessages<TTransaction> {
  return (contract, entries, options) =>
    toCaller(sendAll((message, own) => sender[kind]<unknown>(contract, message, own), entries, options))
}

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
