/*
 * The path of each `send`, `publish`, `schedule`, `cancel` and signal, from its call in `methods.ts` to its write in
 * `route.ts`.
 *
 * This code avoids any `await` before the write, so that the write starts synchronously. The reason is that an
 * application can call `send` in a transaction without awaiting the result. If the write started later, the
 * transaction could commit first, without the message. For the same reason, the stages are not `async`, and may throw.
 * `send` turns that into a rejection for the application, and `runMiddleware` does so for middleware.
 */
import { ArgumentError, type SendReceipt } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { copyOptions } from '@litebus/processing/internal'
import type { SendMiddleware } from '../plan/bus-options.ts'
import type { BusPlan } from '../plan/plan.ts'
import { checkUniqueKey, normalizeDelay, uniqueKeyOf, type Outgoing, type Write } from './outgoing.ts'
import { selectForRerun } from './rerun-sends.ts'
import type { Route } from './route.ts'
import { attributeToStep, inStepTransaction } from './step-sends.ts'

/** The functions that write messages to one store. */
export interface Destination<TTransaction> {
  readonly route: Route<TTransaction>
  /** Stores a message with a `uniqueKey`, as a timer. */
  readonly writeUnique: Write<TTransaction>
}

/**
 * Sets the partition of a message. This is normally synchronous. If the message's tenant is moving between
 * partitions, the function first has to read from the former partition whether the move is complete, so it returns a
 * promise.
 */
export type SetPartition<TTransaction> = (
  outgoing: Outgoing<TTransaction>,
) => Outgoing<TTransaction> | Promise<Outgoing<TTransaction>>

/** A hook with which a test bus checks and records each outgoing message. It decides whether to call `write`. */
export type Intercept<TTransaction> = (
  outgoing: Outgoing<TTransaction>,
  write: Write<TTransaction>,
) => Promise<SendReceipt>

interface SendParts<TTransaction> {
  readonly destination: Destination<TTransaction>
  /** Set only with a partitioned storage. */
  readonly partitions:
    | {
        readonly place: SetPartition<TTransaction>
        readonly destinationOf: (partition: string | undefined) => Destination<TTransaction>
      }
    | undefined
  /**
   * Records each job that the application sends inside a transaction. The bus can then notice if the application
   * waits for the job's result before it has committed that transaction. Set only in a service with jobs.
   */
  readonly noteJob:
    ((outgoing: Outgoing<TTransaction>, sending: Promise<SendReceipt>) => Promise<SendReceipt>) | undefined
  readonly intercept: Intercept<TTransaction> | undefined
}

/** The sends of one bus. */
export interface Send<TTransaction> {
  /**
   * Sends a message to the inbox or the outbox. Methods such as `schedule` and `cancel` pass their own `write`, which
   * goes to the timer store instead.
   */
  message(outgoing: Outgoing<TTransaction>, write?: Write<TTransaction>): Promise<SendReceipt>
  /** Whether the path has no middleware, partitions or test hook, each of which has to see every message. */
  readonly isPlain: boolean
  /** Sends a signal. */
  signal(outgoing: Outgoing<TTransaction>, write: Write<TTransaction>): Promise<SendReceipt>
}

/**
 * Creates the send path of one bus. The numbered functions are in the order in which a message passes them.
 */
export function createSend<TTransaction>(
  { options: { sendMiddleware }, transactions }: BusPlan<TTransaction>,
  { destination, partitions, noteJob, intercept }: SendParts<TTransaction>,
): Send<TTransaction> {
  /** 1. Copies and checks the options, adds the transaction of a surrounding `bus.transaction`, and runs the application's middleware. */
  async function send(given: Outgoing<TTransaction>, write: Write<TTransaction>): Promise<SendReceipt> {
    const own = { ...given, options: copyOptions(given.options) }
    const checked = checkUniqueKey(normalizeDelay(attributeToStep(own, transactions)))
    const joined = transactions.join(checked)
    const added = joined === checked ? undefined : joined.options.transaction
    return await runMiddleware(sendMiddleware, joined, (outgoing) => guard(outgoing, added, write))
  }

  /**
   * 2. Handles a message that still has no transaction. `send` above adds only the transaction of an open
   *    `bus.transaction`. That leaves messages from transactional handlers, and from code that has outlived its
   *    transaction. For these, `transactions.guard` decides whether they join the surrounding transaction or commit on
   *    their own.
   *
   * `added` is the transaction that `send` has added, if any. If that transaction has ended during the middleware,
   * the message counts as having none.
   */
  function guard(
    given: Outgoing<TTransaction>,
    added: TTransaction | undefined,
    write: Write<TTransaction>,
  ): Promise<SendReceipt> {
    const { transaction } = given.options
    const hasEnded =
      added !== undefined &&
      transaction === added &&
      transactions.origin() === added &&
      transactions.current() !== added
    if (transaction !== undefined && !hasEnded) return address(given, write)
    const outgoing = hasEnded ? withoutTransaction(given) : given
    return transactions.guard(outgoing, (guarded) => address(guarded, write))
  }

  /**
   * 3. If a workflow step sends the message, adds the transaction of that step. Then sets the partition. In a rerun,
   *    marks the message as withheld if its contract is not in the rerun's `sends` list.
   */
  function address(given: Outgoing<TTransaction>, write: Write<TTransaction>): Promise<SendReceipt> {
    const inStep = inStepTransaction(given, transactions)
    const placed = partitions?.place(inStep) ?? inStep
    const next = (outgoing: Outgoing<TTransaction>) => write(selectForRerun(outgoing))
    return placed instanceof Promise ? placed.then(next) : next(placed)
  }

  /**
   * 4. Passes the message to `write`. A message that a rerun withholds must not be stored, which is ensured in one of
   *    two ways:
   * - If it would change a timer (`schedule`, `cancel` or a unique job), it is dropped here.
   * - Otherwise it still goes to `write`, which sees `isWithheld` and only returns a receipt with the message's id.
   */
  function store(outgoing: Outgoing<TTransaction>, write: Write<TTransaction>): Promise<SendReceipt> {
    if (outgoing.isWithheld && isForTimer(outgoing)) return dropped()
    const sending = intercept === undefined ? write(outgoing) : intercept(outgoing, async (own) => write(own))
    return noteJob?.(outgoing, sending) ?? sending
  }

  /** 5. Writes the message in its transaction, or else in a statement of its own. */
  function writeToRoute(outgoing: Outgoing<TTransaction>): Promise<SendReceipt> {
    const { route, writeUnique } = partitions?.destinationOf(outgoing.partition) ?? destination
    // `route` is called even for a message with a `uniqueKey`, because it throws for a contract that the bus
    // does not send.
    const write = route(outgoing)
    return uniqueKeyOf(outgoing) === undefined ? write(outgoing) : writeUnique(outgoing)
  }

  return {
    isPlain: sendMiddleware.length === 0 && partitions === undefined && intercept === undefined,
    message: (given, write = writeToRoute) => send(given, (outgoing) => store(outgoing, write)),
    signal: (given, write) => send(given, (outgoing) => (outgoing.isWithheld ? dropped() : write(outgoing))),
  }
}

/** Runs the send middleware in the order of the list, and then `last`. */
function runMiddleware<TTransaction>(
  all: readonly SendMiddleware<TTransaction>[],
  outgoing: Outgoing<TTransaction>,
  last: Write<TTransaction>,
): Promise<SendReceipt> {
  const [middleware] = all
  if (middleware === undefined) return last(outgoing)
  const { options } = outgoing
  let inner: Promise<SendReceipt> | undefined
  const returned: unknown = middleware(outgoing, (more = {}) => {
    const headers = more.headers === undefined ? {} : { headers: { ...options.headers, ...more.headers } }
    const changed = { ...outgoing, options: { ...options, ...more, ...headers } }
    inner = Promise.try(() => runMiddleware(all.slice(1), changed, last))
    inner.catch(() => undefined)
    return inner
  })
  return Promise.resolve(returned as SendReceipt | undefined).then((receipt) => {
    const result = receipt ?? inner
    if (result !== undefined) return result
    throw new ArgumentError(
      'expected send middleware to return next(), found that it did not call it; nothing was written',
    )
  })
}

function withoutTransaction<TTransaction>(outgoing: Outgoing<TTransaction>): Outgoing<TTransaction> {
  const options = { ...outgoing.options }
  delete options.transaction
  return { ...outgoing, options }
}

function isForTimer<TTransaction>(outgoing: Outgoing<TTransaction>): boolean {
  return outgoing.kind === 'schedule' || outgoing.kind === 'cancel' || uniqueKeyOf(outgoing) !== undefined
}

function dropped(): Promise<SendReceipt> {
  return Promise.resolve({ id: uuidV7(), outcome: 'alreadySent' })
}
