import {
  backoffDelayMs,
  errorFields,
  resolveReconnect,
  sleep,
  type Lease,
  type SendResult,
  type SettleOutcome,
  type SettleResult,
} from '@litebus/core/adapter'
import { onNextTurn } from '@litebus/core/internal'
import type { Connection } from './connection.ts'
import { deadLetterOf } from './rows.ts'

/** How a lease ends. Unlike `return`, `release` keeps the turn of the row, and does not count as a delivery. */
export type Ending =
  | { readonly kind: 'accept' | 'release' }
  | { readonly kind: 'return'; readonly delayMs: number }
  | { readonly kind: 'discard'; readonly reason: string }

interface Settlement {
  readonly lease: Lease
  readonly ending: Ending
  readonly answer: (result: SendResult) => void
}

/** Writes the settlements of one subscription in batches. A batch starts only when the previous one is stored. */
export interface Settler {
  /** The number of settlements without a result. */
  readonly size: number
  settle(lease: Lease, ending: Ending): Promise<SendResult>
  /** Tries what is left once more. */
  close(): Promise<void>
}

interface SettlerEvents {
  /** A batch has its results. */
  readonly onWritten: () => void
  /** Settlements were given up, so the later messages of their keys must not be acked. */
  readonly onGivenUp: () => void
}

/** A failed batch is repeated for as long as its leases can last. They are fenced, so that is safe. */
export function createSettler(
  { store, options }: Connection,
  { onWritten, onGivenUp }: SettlerEvents,
): Settler {
  const { clock, logger, leaseMs } = options
  const backoff = resolveReconnect({ maxDelayMs: 1000 })
  const closing = new AbortController()
  const open = new Set<Settlement>()
  let writing: Promise<void> | undefined

  const finish = (settlement: Settlement, result: SendResult): void => {
    open.delete(settlement)
    settlement.answer(result)
  }
  const discard = async (lease: Lease, reason: string): Promise<SettleResult> => {
    const record = await store.get(lease.id)
    if (record?.payload !== 'stored') return 'leaseLost'
    return store.forward(lease, [deadLetterOf(record.message, reason)])
  }
  const write = async (batch: readonly Settlement[], ifLost: SendResult): Promise<void> => {
    const resultOf = (result?: SettleResult): SendResult => (result === 'applied' ? 'settled' : ifLost)
    const released = batch.filter(({ ending }) => ending.kind === 'release')
    if (released.length > 0) await store.release(released.map(({ lease }) => lease))
    for (const one of released) finish(one, 'settled')
    const ended = batch.filter(({ ending }) => ending.kind === 'accept' || ending.kind === 'return')
    const results = ended.length > 0 ? await store.settle(ended.map(outcomeOf)) : []
    for (const [index, one] of ended.entries()) finish(one, resultOf(results[index]))
    for (const one of batch)
      if (one.ending.kind === 'discard') finish(one, resultOf(await discard(one.lease, one.ending.reason)))
  }
  const writeBatch = async (): Promise<void> => {
    const deadline = clock.monotonic() + leaseMs
    for (let attempt = 1; open.size > 0; attempt += 1) {
      const isLast = closing.signal.aborted && attempt > 1
      try {
        // A failed attempt may have ended the leases itself.
        await write([...open], attempt === 1 ? 'revoked' : 'unknown')
        return
      } catch (error) {
        if (isLast || clock.monotonic() >= deadline) {
          logger.warn('settlements could not be stored, so their messages are delivered again', {
            ...errorFields(error),
            count: open.size,
          })
          for (const one of open) finish(one, 'unknown')
          onGivenUp()
          return
        }
        await sleep(clock, backoffDelayMs(attempt, backoff, Math.random), closing.signal)
      }
    }
  }
  const writeAll = async (): Promise<void> => {
    do {
      await new Promise<void>((resolve) => {
        onNextTurn(resolve)
      })
      await writeBatch()
      onWritten()
    } while (open.size > 0)
    writing = undefined
  }
  return {
    get size() {
      return open.size
    },
    settle: (lease, ending) =>
      new Promise((answer) => {
        open.add({ lease, ending, answer })
        writing ??= writeAll()
      }),
    async close() {
      closing.abort()
      await writing
    },
  }
}

function outcomeOf({ lease, ending }: Settlement): SettleOutcome {
  return ending.kind === 'return'
    ? { kind: 'retry', lease, delayMs: ending.delayMs, category: 'UNKNOWN', code: 'RETURNED' }
    : { kind: 'succeeded', lease }
}
