import {
  errorFields,
  publishFailures,
  publishRefusal,
  type NewMessage,
  type OutboundMessage,
  type TransportPublisher,
  collectOutcomes,
  createLogThrottle,
  createPublishCall,
  PendingPublish,
} from '@litebus/core/adapter'
import { readBindings, type Bindings } from './bindings.ts'
import { statementLimits } from './capabilities.ts'
import type { Connection } from './connection.ts'
import { refusalOf } from './errors.ts'
import { rowOf } from './rows.ts'

type Publish = PendingPublish<OutboundMessage>

interface Statement {
  readonly publishes: Publish[]
  readonly rows: NewMessage[]
  bytes: number
}

/** That of AMQP, so that a service can move to a broker. */
const maxHeaderNameBytes = 255

/** A statement stores all of its rows or none, so the messages of a key need not wait for each other. */
export function createPublisher(connection: Connection, isClosed: () => boolean): TransportPublisher {
  const { clock, logger, timeoutMs, maxMessageBytes } = connection.options
  const throttle = createLogThrottle(clock, 60_000)
  return {
    async publish(messages, { signal } = {}) {
      using call = createPublishCall<Publish>({ clock, timeoutMs, signal })
      if (isClosed()) call.end(publishFailures.closed)
      const admitted: Publish[] = []
      const refusedKeys = new Set<string | undefined>()
      const outcomes = collectOutcomes(messages, (message, answer) => {
        const publish = new PendingPublish(message, answer)
        const key = keyOf(message)
        const failure = publishRefusal(message, { maxMessageBytes, maxDelayMs: 0 }, carriedBytes)
        if (key !== undefined && refusedKeys.has(key)) publish.abandon(publishFailures.orderHeld)
        else if (failure !== undefined) {
          refusedKeys.add(key)
          publish.settle({ status: 'rejected', failure })
        } else if (call.admit(publish)) admitted.push(publish)
      })
      const send = async (): Promise<void> => {
        for (const { publishes, rows } of route(admitted, await readBindings(connection))) {
          if (call.ended !== undefined) return
          for (const publish of publishes) publish.state = 'sent'
          await connection.store.append(rows).catch((error: unknown) => {
            const failure = refusalOf(error)
            if (failure !== undefined) {
              for (const publish of publishes) publish.settle({ status: 'rejected', failure })
              call.end(publishFailures.orderHeld)
            }
            throw error
          })
          for (const publish of publishes) publish.settle({ status: 'confirmed' })
        }
      }
      if (admitted.length > 0)
        send().catch((error: unknown) => {
          call.end(publishFailures.connectionLost)
          const count = isClosed() ? 0 : throttle('publish')
          if (count > 0) logger.warn('a publish to PostgreSQL failed', { ...errorFields(error), count })
        })
      return await outcomes
    },
  }
}

/** Settles the publishes that reach no queue, and divides the others into statements. */
function route(publishes: readonly Publish[], bindings: Bindings): readonly Statement[] {
  const statements: Statement[] = []
  for (const publish of publishes) {
    const { message } = publish
    const queues = bindings.get(message.destination)
    if (queues === undefined)
      publish.settle({ status: 'rejected', failure: publishFailures.destinationMissing })
    else if (queues.length === 0) publish.settle({ status: 'confirmed', unrouted: true })
    else {
      let last = statements.at(-1)
      if (
        last === undefined ||
        last.rows.length >= statementLimits.rows ||
        last.bytes >= statementLimits.bytes
      )
        statements.push((last = { publishes: [], rows: [], bytes: 0 }))
      last.publishes.push(publish)
      last.rows.push(...queues.map((queue) => rowOf(message, queue)))
      last.bytes += message.body.byteLength * queues.length
    }
  }
  return statements
}

function keyOf({ destination, orderingKey }: OutboundMessage): string | undefined {
  return orderingKey === undefined ? undefined : JSON.stringify([destination, orderingKey])
}

function carriedBytes({ headers, body }: OutboundMessage): number | undefined {
  let bytes = body.byteLength
  for (const [name, value] of Object.entries<unknown>(headers)) {
    const nameBytes = Buffer.byteLength(name)
    if (nameBytes > maxHeaderNameBytes || typeof value !== 'string') return undefined
    bytes += nameBytes + Buffer.byteLength(value)
  }
  return bytes
}
