import { ArgumentError, InvalidOperationError, type Clock, type SendOptions } from '@litebus/core'
import type { AppendResult, MessageWriter, Timer } from '@litebus/core/adapter'
import type { OutgoingMessage } from '../bus-options.ts'

/** The option under which a call of `send` carries its {@link BatchSlot}. A symbol passes through wrappers of `send`. */
export const batchSlot: unique symbol = Symbol.for('litebus.batchSlot')

/** The part of an `AppendResult` that makes a receipt. */
export type Written = Pick<AppendResult, 'status'> & { readonly receipt: { readonly id: string } }

/** Stores the messages of a round, all or none. */
export interface RoundWriter {
  write(...given: Parameters<MessageWriter<unknown>['write']>): Promise<readonly Written[]>
}

/** Writes one message together with the others of its batch. */
export type BatchSlot = (writer: RoundWriter, outgoing: OutgoingMessage, clock: Clock) => Promise<Written>

/** Options or a message that may belong to a batch. */
export type Slotted<T> = T & { readonly [batchSlot]?: BatchSlot | undefined }

interface Waiting extends PromiseWithResolvers<Written> {
  readonly index: number
  readonly writer: RoundWriter
  readonly outgoing: OutgoingMessage
}

/** How long messages wait for the next one to pass the middleware, which may itself be waiting for them. */
const patienceMs = 30_000

/**
 * Runs calls concurrently, and writes their messages together as soon as each call has either reached its slot or ended.
 * Middleware that retries thus causes another round. Once a call has failed, nothing more is written.
 */
export async function writeInRounds<T>(calls: readonly ((slot: BatchSlot) => Promise<T>)[]): Promise<T[]> {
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
  // Synchronous: if the caller does not await the batch, the store must still see it before the commit.
  const arrive = (index: number): void => {
    awaited.delete(index)
    if (awaited.size > 0) return
    awaited = new Set(unfinished)
    for (const [writer, round] of Map.groupBy(takeRound(), (one) => one.writer)) void write(writer, round)
  }
  const slotOf =
    (index: number): BatchSlot =>
    async (writer, outgoing, clock) => {
      const fault = mismatchOf(outgoing.options, (waiting[0]?.outgoing ?? outgoing).options)
      if (fault !== undefined) fail(new ArgumentError(`${fault}. Nothing was written`))
      if (failure !== undefined) throw failure.error
      const own = { ...Promise.withResolvers<Written>(), index, writer, outgoing }
      waiting.push(own)
      timer?.cancel()
      timer = clock.schedule(patienceMs, () => {
        fail(
          new InvalidOperationError(
            `expected send middleware to pass all messages of a batch, found ${String(awaited.size)} held for ${String(patienceMs)} ms; it must not wait for the result of one before it passes the next. Nothing was written`,
          ),
        )
      })
      arrive(index)
      return own.promise
    }
  const results = calls.map(async (call, index) => {
    try {
      return await call(slotOf(index))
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

/** Why two messages cannot be written in one statement. */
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
    // The writer refuses an explicit `undefined`.
    if ('transaction' in all) batch.transaction = transaction
    return { contract, message, options }
  })
  try {
    const results = await writer.write(items, batch)
    if (results.length !== round.length)
      throw new InvalidOperationError(
        `expected ${String(round.length)} results from the store, found ${String(results.length)}`,
      )
    for (const [place, result] of results.entries()) round[place]?.resolve(result)
  } catch (error) {
    for (const { reject } of round) reject(error)
  }
}
