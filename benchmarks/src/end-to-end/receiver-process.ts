/* The receiving service. It inserts an invoice for each event. */
import { now } from '../harness/arrivals.ts'
import { loadAssignment, turnsOf, type TurnRequest } from './assignment.ts'

export type ReceiverRequest = TurnRequest | { readonly kind: 'report' }

/** The answer to every request. */
export interface Receipts {
  /** The number of distinct events so far. */
  readonly handled: number
  /** Since the last answer: milliseconds from the start of the sender's transaction to that of the handler. */
  readonly latencies: readonly number[]
}

const handled = new Set<number>()
const latencies: number[] = []

const { side, setting } = await loadAssignment()
const receiver = await side.startReceiver(setting, async (events, transaction) => {
  for (const { at } of events) latencies.push(now() - at)
  const ids = events.map(({ id }) => id)
  await (ids.length === 1
    ? transaction.query('insert into invoices values ($1)', ids)
    : transaction.query('insert into invoices select unnest($1::int[])', [ids]))
  for (const id of ids) handled.add(id)
})
const switchTurn = turnsOf(receiver)

async function serve(request: ReceiverRequest): Promise<void> {
  if (request.kind !== 'report') await switchTurn(request)
  process.send?.({ handled: handled.size, latencies: latencies.splice(0) } satisfies Receipts)
}

process.on('message', (request: ReceiverRequest) => void serve(request))
await serve({ kind: 'report' })
