/*
 * Implements `sendBatch` and `publishBatch`. A batch calls `send` once for each entry, so that each message
 * passes the middleware. The calls then wait for each other, and their messages are stored in one write,
 * which is called a round.
 *
 * If nothing on that path can tell the entries apart, only the first one takes it, and the others follow it into its write.
 */
import {
  ArgumentError,
  InvalidOperationError,
  isLiteBusError,
  type BatchEntry,
  type MessageContract,
  type SendOptions,
  type SendReceipt,
  type WriteOptions,
  type WithKeyValues,
} from '@litebus/core'
import type { Timer } from '@litebus/core/adapter'
import { definedOptions, withKeyTexts } from '@litebus/core/internal'
import { copyOptions } from '@litebus/processing/internal'
import type { OutgoingMessage } from '../plan/bus-options.ts'
import {
  joinBatchKey,
  inheritedBy,
  receiptOf,
  type JoinBatch,
  type RoundWriter,
  type MaybeInBatch,
  type Written,
} from './outgoing.ts'

const maxEntries = 10_000

/** The options that only the writer reads, if the bus has neither middleware nor partitions. */
const writerOptions: ReadonlySet<string> = new Set<keyof WriteOptions>([
  'messageId',
  'idempotency',
  'sendKey',
  'orderingKey',
  'priority',
  'limitKey',
  'tenantId',
  'correlationId',
  'causationId',
  'headers',
])

type SendOne = (
  contract: MessageContract<unknown>,
  message: unknown,
  options: MaybeInBatch<WriteOptions>,
) => Promise<SendReceipt>
type EntryOptions = Omit<SendOptions<never>, 'transaction'>
type Entries = readonly { readonly message: unknown; readonly options?: EntryOptions }[]

/** Sends the entries with `send` or `publish`, and stores all messages or none. `isPlain` is `Send.isPlain`. */
export async function sendAll(
  send: SendOne,
  contract: MessageContract<unknown>,
  given: readonly BatchEntry<unknown>[],
  shared: WithKeyValues<WriteOptions> = {},
  isPlain = false,
): Promise<SendReceipt[]> {
  const common = withKeyTexts<WriteOptions>(shared)
  const fault = faultOf(given, common)
  if (fault !== undefined) throw new ArgumentError(`${fault}. Nothing was written`)
  const entries = given.map(({ message, options }) =>
    options === undefined ? { message } : { message, options: withKeyTexts<EntryOptions>(options) },
  )
  const areAlike =
    isPlain &&
    !('uniqueKey' in common) &&
    entries.every(
      ({ options }) => options === undefined || Object.keys(options).every((name) => writerOptions.has(name)),
    )
  return (areAlike ? sendBehindFirst : sendEach)(send, contract, entries, common)
}

function sendEach(
  send: SendOne,
  contract: MessageContract<unknown>,
  entries: Entries,
  common: WriteOptions,
): Promise<SendReceipt[]> {
  return writeInRounds(
    entries.map(
      ({ message, options }) =>
        (joinBatch) =>
          send(contract, message, { ...optionsOf(options, common), [joinBatchKey]: joinBatch }),
    ),
  )
}

/** Sends the first entry, and gives the others its writer, and the options that its path has added, such as the transaction. */
async function sendBehindFirst(
  send: SendOne,
  contract: MessageContract<unknown>,
  entries: Entries,
  common: WriteOptions,
): Promise<SendReceipt[]> {
  const [first] = entries
  if (first === undefined) return []
  const inherited = copyOptions(pickOptions(common, (name) => writerOptions.has(name)))
  const own = entries.map(({ message, options }) => ({
    message,
    options: options && copyOptions(optionsOf(options, inherited)),
  }))
  const joinBatch: JoinBatch = async (writer, { options: all }) => {
    const added = pickOptions(all, (name) => name !== 'transaction' && !writerOptions.has(name))
    const usual = { ...added, ...inherited }
    const items = own.map(({ message, options }) => ({
      contract,
      message,
      options: options ? { ...added, ...options } : usual,
    }))
    const results = await writeItems(
      writer,
      items,
      pickOptions(all, (name) => name === 'transaction'),
      (index) => index,
    )
    joinBatch.receipts = results.map(receiptOf)
    return results[0] as Written
  }
  const receipt = await send(contract, first.message, {
    ...optionsOf(first.options, common),
    [joinBatchKey]: joinBatch,
  })
  // A message that is not stored, as in a rerun, gets its receipt on the way.
  return joinBatch.receipts ?? [receipt, ...(await sendEach(send, contract, entries.slice(1), common))]
}

function pickOptions<T extends object>(options: T, isWanted: (name: string) => boolean): Partial<T> {
  return Object.fromEntries(Object.entries(options).filter(([name]) => isWanted(name))) as Partial<T>
}

/**
 * An entry's option that is explicitly `undefined` takes the value of the batch. If the batch has none, the `undefined` is passed on,
 * so that it can be checked.
 */
function optionsOf(options: WriteOptions | undefined, common: WriteOptions): WriteOptions {
  if (options === undefined) return common
  const headers = common.headers && { headers: { ...common.headers, ...options.headers } }
  return { ...options, ...inheritedBy(options, common), ...definedOptions<WriteOptions>(options), ...headers }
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
  const { options = entry } = entry as { readonly options?: unknown }
  return isObject(options) && Object.keys(entry).every((name) => name === 'message' || name === 'options')
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}

interface Waiting extends PromiseWithResolvers<Written> {
  readonly index: number
  readonly writer: RoundWriter
  readonly outgoing: OutgoingMessage
}

/**
 * How long a batch waits for its next message to pass the middleware. Without a limit, middleware that waits
 * for the result of an earlier message would block the batch forever.
 */
const middlewareWaitMs = 30_000

/**
 * Runs calls concurrently, and writes their messages together as soon as each call has either joined the
 * batch or ended. Middleware that retries a message thus causes another round. Once a call has failed,
 * nothing more is written.
 */
async function writeInRounds<T>(calls: readonly ((joinBatch: JoinBatch) => Promise<T>)[]): Promise<T[]> {
  const unfinished = new Set(calls.keys())
  const waiting: Waiting[] = []
  let awaited = new Set(unfinished)
  let failure: { readonly error: unknown } | undefined
  let timer: Timer | undefined

  const takeRound = (): Waiting[] => {
    timer?.cancel()
    return waiting.splice(0).sort((a, b) => a.index - b.index)
  }
  const fail = (error: unknown): void => {
    failure ??= { error }
    for (const { reject } of takeRound()) reject(failure.error)
  }
  // Starts the write when the last call has arrived. This is synchronous, because the store must get the
  // batch before the commit even if the caller does not await the batch.
  const arrive = (index: number): void => {
    awaited.delete(index)
    if (awaited.size > 0) return
    awaited = new Set(unfinished)
    for (const [writer, round] of Map.groupBy(takeRound(), (one) => one.writer)) void write(writer, round)
  }
  const joinBatchAt =
    (index: number): JoinBatch =>
    async (writer, outgoing, clock) => {
      const fault = mismatchOf(outgoing.options, (waiting[0]?.outgoing ?? outgoing).options)
      if (fault !== undefined) fail(new ArgumentError(`${fault}. Nothing was written`))
      if (failure !== undefined) throw failure.error
      const own = { ...Promise.withResolvers<Written>(), index, writer, outgoing }
      waiting.push(own)
      timer?.cancel()
      timer = clock.schedule(middlewareWaitMs, () => {
        fail(
          new InvalidOperationError(
            `expected send middleware to pass all messages of a batch, found ${String(awaited.size)} held for ${String(middlewareWaitMs)} ms; it must not wait for the result of one before it passes the next. Nothing was written`,
          ),
        )
      })
      arrive(index)
      return own.promise
    }
  const results = calls.map(async (call, index) => {
    try {
      return await call(joinBatchAt(index))
    } catch (error) {
      fail(error)
      throw error
    } finally {
      unfinished.delete(index)
      arrive(index)
    }
  })
  return Promise.all(results)
}

/** Returns the reason why two messages cannot be written in one statement, if there is one. */
function mismatchOf(one: SendOptions<unknown>, other: SendOptions<unknown>): string | undefined {
  if (one.transaction !== other.transaction)
    return 'expected one transaction for all messages of a batch, found several; pass it in the options of the batch'
  if ((one.uniqueKey === undefined) !== (other.uniqueKey === undefined))
    return 'expected uniqueKey for all messages of a batch or for none, found both kinds; send two batches in one transaction'
  return undefined
}

async function write(writer: RoundWriter, round: readonly Waiting[]): Promise<void> {
  const batch: { transaction?: unknown } = {}
  const items = round.map(({ outgoing: { contract, message, options: all } }) => {
    const { transaction, ...options } = all
    // The property is copied only if it is present, because the writer refuses an explicit
    // `transaction: undefined`.
    if ('transaction' in all) batch.transaction = transaction
    return { contract, message, options }
  })
  try {
    const results = await writeItems(writer, items, batch, (index) => round[index]?.index ?? index)
    for (const [index, result] of results.entries()) round[index]?.resolve(result)
  } catch (error) {
    for (const { reject } of round) reject(error)
  }
}

/** If the writer refuses one item, its error has that item's `index`, which `entryOf` turns into the index of the entry. */
async function writeItems(
  writer: RoundWriter,
  items: Parameters<RoundWriter['write']>[0],
  batch: Parameters<RoundWriter['write']>[1],
  entryOf: (index: number) => number,
): Promise<readonly Written[]> {
  const results = await writer.write(items, batch).catch((error: unknown) => {
    if (isLiteBusError(error) && 'index' in error && typeof error.index === 'number') {
      const index = entryOf(error.index)
      Object.assign(error, { index, message: `${error.message} (entry at index ${String(index)})` })
    }
    throw error
  })
  if (results.length === items.length) return results
  throw new InvalidOperationError(
    `expected ${String(items.length)} results from the store, found ${String(results.length)}`,
  )
}
