/*
 * Replaces what `pg` does below its queries: the encoding of the protocol, and the socket.
 *
 * The stub knows almost none of the SQL of LiteBus, so it serves any checkout. It first passes each round trip to a real
 * server, and remembers the answer under the text without its digits. From then on, it repeats these answers. Only for a
 * lease does it make up rows, because each message needs a sequence number, an id and a key of its own.
 */
import { randomUUID } from 'node:crypto'
import type { EventEmitter } from 'node:events'
import { setImmediate } from 'node:timers'
import pg from 'pg'

export interface DriverStub {
  /** Passes all further round trips to the server. */
  learn(): void
  /** Answers each further round trip itself, unless the server has never answered its like. */
  answer(): void
  roundTrips(): number
}

/** A message of the server, as `pg` has parsed it. */
interface Message {
  readonly name: string
  readonly fields?: readonly unknown[]
}

/** The argument of a method of the connection. */
type Argument = string | { readonly text?: string; readonly statement?: string; readonly values?: unknown[] }

interface RoundTrip {
  key: string
  leaseLimit?: number
  readonly calls: (() => void)[]
}

const methods = ['query', 'parse', 'bind', 'describe', 'execute', 'close', 'flush', 'sync'] as const
type Method = (this: EventEmitter, argument?: Argument) => void

const leaseCall = /box_lease"?\(/
/** Positions in the parameters and the columns of the SQL function `lease`. */
const [limitAt, sequenceAt, idAt, keyAt] = [9, 0, 3, 8]
/** More than a processor holds at once. */
const distinctRows = 2000

/** Installs the stub for all clients of `pg`. It calls `onAnswer` before each of its own answers. */
export function stubDriver(onAnswer: () => void): DriverStub {
  const answers = new Map<string, readonly Message[]>()
  const open = new Map<EventEmitter, RoundTrip>()
  let [isAnswering, roundTrips, leased] = [false, 0, 0]
  let rows: readonly Message[] | undefined

  function forward(connection: EventEmitter, { key, calls, leaseLimit }: RoundTrip): void {
    const messages: Message[] = []
    const record = (message: Message): void => {
      if (message.name !== 'notification') messages.push(message)
      if (message.name !== 'readyForQuery') return
      connection.off('message', record)
      // Only a full batch has the summary of a backlog.
      if (leaseLimit === undefined || messages.filter(isRow).length > leaseLimit) answers.set(key, messages)
    }
    connection.on('message', record)
    for (const call of calls) call()
  }

  /** Replaces the rows of a lease, except for the last, which is its summary. */
  function withNewRows(answer: readonly Message[], limit: number): Message[] {
    const ring = (rows ??= Array.from({ length: distinctRows }, (_, index) => {
      const fields = [...(answer.find(isRow)?.fields ?? [])]
      fields[sequenceAt] = fields[keyAt] = String(1_000_000 + index)
      fields[idAt] = randomUUID()
      return { name: 'dataRow', fields }
    }))
    const messages = answer.slice(0, answer.findIndex(isRow))
    for (let count = 0; count < limit; count++) messages.push(ring[leased++ % distinctRows] ?? { name: '' })
    return messages.concat(answer.slice(answer.findLastIndex(isRow)))
  }

  function finish(connection: EventEmitter, trip: RoundTrip): void {
    roundTrips += 1
    const answer = isAnswering ? answers.get(trip.key) : undefined
    if (answer === undefined) {
      forward(connection, trip)
      return
    }
    const messages = trip.leaseLimit === undefined ? answer : withNewRows(answer, trip.leaseLimit)
    setImmediate(() => {
      onAnswer()
      for (const message of messages) connection.emit(message.name, message)
    })
  }

  const keys = new Map<string, string>()
  /** Most texts recur, and only those with values in them have to be searched for digits. */
  const keyOf = (text: string, recurs: boolean): string =>
    recurs ? keys.getOrInsertComputed(text, withoutDigits) : withoutDigits(text)

  const prototype = pg.Connection.prototype as unknown as Record<(typeof methods)[number], Method>
  for (const method of methods) {
    const real = prototype[method]
    prototype[method] = function (argument) {
      const trip = open.getOrInsertComputed(this, newRoundTrip)
      const isText = typeof argument === 'string'
      const text = isText ? argument : (argument?.text ?? argument?.statement)
      if (text) trip.key += keyOf(text, !isText)
      // The storage clears its list of values, but only after the answer.
      if (!isText && argument?.values && leaseCall.test(trip.key))
        trip.leaseLimit = Number(argument.values[limitAt])
      trip.calls.push(real.bind(this, argument))
      if (method !== 'query' && method !== 'sync') return
      open.delete(this)
      finish(this, trip)
    }
  }
  return {
    learn: () => (isAnswering = false),
    answer: () => (isAnswering = true),
    roundTrips: () => roundTrips,
  }
}

function newRoundTrip(): RoundTrip {
  return { key: '', calls: [] }
}

function isRow({ name }: Message): boolean {
  return name === 'dataRow'
}

function withoutDigits(text: string): string {
  return text.replaceAll(/\d+/g, '')
}
