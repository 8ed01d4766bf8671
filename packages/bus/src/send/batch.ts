/*
 * Implements `sendBatch` and `publishBatch`. A batch calls `send` once for each entry, so that each message
 * passes the middleware. The calls then wait for each other, and their messages are stored in one write,
 * which is called a round.
 */
import {
  ArgumentError,
  InvalidOperationError,
  type BatchEntry,
  type MessageContract,
  type SendOptions,
  type SendReceipt,
  type WriteOptions,
} from '@litebus/core'
import type { Timer } from '@litebus/core/adapter'
import { definedOptions } from '@litebus/core/internal'
import type { OutgoingMessage } from '../plan/bus-options.ts'
import {
  joinBatchKey,
  inheritedBy,
  type JoinBatch,
  type RoundWriter,
  type MaybeInBatch,
  type Written,
} from './outgoing.ts'

const maxEntries = 10_000

/** Calls `send` or `publish` for each entry, and stores all messages or none. */
export async function sendAll(
  send: (contract: MessageContract<unknown>, message: unknown, options: WriteOptions) => Promise<SendReceipt>,
  contract: MessageContract<unknown>,
  entries: readonly BatchEntry<unknown>[],
  common: WriteOptions = {},
): Promise<SendReceipt[]> {
  const fault = faultOf(entries, common)
  if (fault !== undefined) throw new ArgumentError(`${fault}. Nothing was written`)
  return writeInRounds(
    entries.map(({ message, options = {} }) => (joinBatch) => {
      const headers = common.headers && { headers: { ...common.headers, ...options.headers } }
      // An entry's option that is explicitly `undefined` takes the value of the batch. If the batch has none,
      // the `undefined` is passed on, so that `send` can check it.
      const own: MaybeInBatch<WriteOptions> = {
        ...options,
        ...inheritedBy(options, common),
        ...definedOptions<WriteOptions>(options),
        ...headers,
        [joinBatchKey]: joinBatch,
      }
      return send(contract, message, own)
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
    const results = await writer.write(items, batch)
    if (results.length !== round.length)
      throw new InvalidOperationError(
        `expected ${String(round.length)} results from the store, found ${String(results.length)}`,
      )
    for (const [index, result] of results.entries()) round[index]?.resolve(result)
  } catch (error) {
    for (const { reject } of round) reject(error)
  }
}
