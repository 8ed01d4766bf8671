/* The sending service. It places each order in a transaction with its event. */
import { randomBytes } from 'node:crypto'
import { atRandomTimes, now, type Load } from '../harness/arrivals.ts'
import { inTransaction } from '../harness/in-transaction.ts'
import { loadAssignment, turnsOf, type TurnRequest } from './assignment.ts'

/** Each is answered with the number of orders so far, except `progress`, which reports that of the handled events. */
export type SenderRequest =
  | TurnRequest
  | ({ readonly kind: 'steady' } & Load)
  | { readonly kind: 'saturate'; readonly ms: number }
  | { readonly kind: 'progress'; readonly handled: number }

const concurrency = 32
/** Without a limit, senders would take the cores from the receiver, and the result would be the drain of a backlog. */
const maxUnhandled = 250

const { side, setting, assignment } = await loadAssignment()
const { bodyBytes = 300 } = assignment
/** Random, because the database would compress a repeated character to almost nothing. */
const note = randomBytes(bodyBytes)
  .toString('base64')
  .slice(0, bodyBytes - 40)
const sender = await side.startSender(setting)
const switchTurn = turnsOf(sender)
let [placed, handled] = [0, 0]
let progress = Promise.withResolvers<undefined>()

function placeOrder(): Promise<void> {
  const event = { id: placed++, at: now(), note }
  return inTransaction(setting.pool, async (transaction) => {
    await transaction.query('insert into orders values ($1)', [event.id])
    await sender.publish(event, transaction)
  })
}

async function saturate(ms: number): Promise<void> {
  const end = now() + ms
  const keepPlacing = async (): Promise<void> => {
    while (now() < end) await (placed - handled < maxUnhandled ? placeOrder() : progress.promise)
  }
  await Promise.all(Array.from({ length: concurrency }, keepPlacing))
}

async function serve(request: SenderRequest): Promise<void> {
  if (request.kind === 'progress') {
    handled = request.handled
    progress.resolve(undefined)
    progress = Promise.withResolvers()
    return
  }
  if (request.kind === 'steady') await atRandomTimes(request, placeOrder)
  else if (request.kind === 'saturate') await saturate(request.ms)
  else await switchTurn(request)
  process.send?.(placed)
}

process.on('message', (request: SenderRequest) => void serve(request))
process.send?.(placed)
