import rhea from 'rhea'
import type { Entity, SettlementKind } from './entity.ts'
import type { SendTarget } from './namespace.ts'
import { decodeMessage, deliveredMessage, scheduledAt, tokenOfGuid, type Fields } from './wire.ts'

/** What an operation on `$management` answers. */
export interface ManagementAnswer {
  readonly status: number
  readonly description: string
  readonly condition?: string
  readonly body?: Fields
}

/** The entity behind a path: a topic can only be sent to, a subscription only be read. */
export interface ManagedEntity {
  readonly source: Entity | undefined
  readonly target: SendTarget | undefined
}

const dispositions: Readonly<Record<string, SettlementKind>> = {
  completed: 'complete',
  abandoned: 'abandon',
  suspended: 'deadLetter',
}

const wrap = rhea.types as unknown as {
  readonly wrap_array: (values: readonly number[], typecode: number) => unknown
  readonly wrap_timestamp: (value: number) => unknown
}
const longType = 0x81
const timestampType = 0x83

const ok = (body: Fields = {}): ManagementAnswer => ({ status: 200, description: 'OK', body })
const lost = (what: 'message' | 'session'): ManagementAnswer => ({
  status: 410,
  description: `The lock supplied is invalid. Either the lock expired, or the ${what} has already been released.`,
  condition: `com.microsoft:${what}-lock-lost`,
})
const unsupported: ManagementAnswer = { status: 501, description: 'The operation is not supported here.' }

/** Operations that the SDK sends to an entity, by their names without `com.microsoft:`. */
export function manage({ source, target }: ManagedEntity, operation: string, body: Fields): ManagementAnswer {
  const name = operation.replace(/^com\.microsoft:/, '')
  if (name === 'schedule-message' && target !== undefined) {
    const messages = body.messages as readonly { readonly message: Buffer }[]
    const numbers = messages.map((entry) => {
      const message = decodeMessage(entry.message)
      return target.enqueue(message, scheduledAt(message)) ?? 0
    })
    return ok({ 'sequence-numbers': wrap.wrap_array(numbers, longType) })
  }
  if (name === 'cancel-scheduled-message' && target !== undefined) {
    for (const sequence of numbersOf(body['sequence-numbers'])) target.cancelScheduled(sequence)
    return ok()
  }
  return source === undefined ? unsupported : manageSource(source, name, body)
}

function manageSource(source: Entity, name: string, body: Fields): ManagementAnswer {
  const tokens = (): readonly string[] => [...(body['lock-tokens'] as Iterable<Buffer>)].map(tokenOfGuid)
  if (name === 'renew-lock') {
    const times = tokens().map((token) => source.renew(token))
    const renewed = times.filter((time) => time !== undefined)
    if (renewed.length < times.length) return lost('message')
    return ok({ expirations: wrap.wrap_array(renewed, timestampType) })
  }
  if (name === 'renew-session-lock') {
    const until = source.renewSession(String(body['session-id']))
    return until === undefined ? lost('session') : ok({ expiration: wrap.wrap_timestamp(until) })
  }
  if (name === 'update-disposition') {
    const how = dispositions[String(body['disposition-status'])]
    if (how === undefined) return unsupported
    const why = {
      reason: body['deadletter-reason'] as string | undefined,
      description: body['deadletter-description'] as string | undefined,
    }
    return tokens().every((token) => source.settle(token, how, why)) ? ok() : lost('message')
  }
  if (name !== 'peek-message') return unsupported
  const [from = 0] = numbersOf([body['from-sequence-number']])
  const found = source.peek(from, Number(body['message-count']))
  if (found.length === 0) return { status: 204, description: 'No messages', body: {} }
  return ok({
    messages: found.map((stored) => ({ message: rhea.message.encode(deliveredMessage(stored)) })),
  })
}

/** Longs come as numbers, or as 8 bytes where they are large. */
function numbersOf(values: unknown): readonly number[] {
  return [...(values as Iterable<unknown>)].map((value) =>
    Buffer.isBuffer(value) ? Number(value.readBigInt64BE()) : Number(value),
  )
}
