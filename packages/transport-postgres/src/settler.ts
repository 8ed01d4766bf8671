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

const idsPerQuery = 1000

/** A failed batch is repeated for as long as its leases can last. They are fenced, so that is safe. */
export function createSettler(
  { store, work, options }: Connection,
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
  /** An attempt without a response may have ended these leases. A row that has left its queue is not delivered again. */
  const finishDoubtful = async (doubtful: readonly Settlement[]): Promise<void> => {
    for (let from = 0; from < doubtful.length; from += idsPerQuery) {
      const some = doubtful.slice(from, from + idsPerQuery)
      const found = await work.browse(
        store.axis,
        { ids: some.map(({ lease }) => lease.id) },
        { limit: idsPerQuery },
      )
      const queued = new Set(
        found.flatMap(({ item: { message } }) => (message.state === 'succeeded' ? [] : message.id)),
      )
      for (const one of some) finish(one, queued.has(one.lease.id) ? 'unknown' : 'settled')
    }
  }
  const write = async (batch: readonly Settlement[], isRepeat: boolean): Promise<void> => {
    const record = (one: Settlement, result?: SettleResult): void => {
      if (result === 'applied') finish(one, 'settled')
      else if (!isRepeat) finish(one, 'revoked')
    }
    const released = batch.filter(({ ending }) => ending.kind === 'release')
    if (released.length > 0) await store.release(released.map(({ lease }) => lease))
    for (const one of released) finish(one, 'settled')
    const ended = batch.filter(({ ending }) => ending.kind === 'accept' || ending.kind === 'return')
    const results = ended.length > 0 ? await store.settle(ended.map(outcomeOf)) : []
    for (const [index, one] of ended.entries()) record(one, results[index])
    for (const one of batch)
      if (one.ending.kind === 'discard') record(one, await discard(one.lease, one.ending.reason))
    await finishDoubtful(batch.filter((one) => open.has(one)))
  }
  const writeBatch = async (): Promise<void> => {
    const deadline = clock.monotonic() + leaseMs
    for (let attempt = 1; open.size > 0; attempt += 1) {
      const isLast = closing.signal.aborted && attempt > 1
      try {
        await write([...open], attempt > 1)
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
