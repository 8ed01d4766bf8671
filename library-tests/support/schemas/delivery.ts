/* Sends a payload through a bus, and compares what its handler gets with what the schema's library returns for that payload. */
import { randomUUID } from 'node:crypto'
import { inspect } from 'node:util'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, silentLogger as logger, type MessageContract } from '@litebus/core'

export type Schema = NonNullable<MessageContract<unknown>['schema']>

/** A title, a schema and a payload. */
export type Pair = readonly [title: string, schema: Schema, payload: unknown]

/** The value of each field that its schema may ignore. */
export const secret = 'hunter2'
export const when = new Date('2027-01-02T03:04:05Z')
export const newId = (): string => randomUUID()

let day = 0
/** A clock that stands still during a send, and moves before each attempt. */
export const today = (): Date => new Date(day * 86_400_000)

const show = (value: unknown): string => inspect(value, { depth: null, sorted: true, getters: true })
const withoutIds = (text: string): string =>
  text.replaceAll(/[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gu, 'ID')

/** What a delivery has shown, and what plain JavaScript leads one to expect. */
export async function deliver(
  schema: Schema,
  payload: unknown,
): Promise<{ readonly found: object; readonly expected: object; readonly body: string }> {
  const answer = await schema['~standard'].validate(payload)
  if (answer.issues !== undefined) throw new Error(`the schema refuses its payload: ${show(answer.issues)}`)
  const meant = withoutIds(show(answer.value))
  const attempts: string[] = []
  const contract = defineContract<unknown>({ name: 'tested', version: 1, schema })
  const handler = defineHandler({
    contract,
    handle(message) {
      day++
      if (attempts.push(show(message)) === 1) throw new Error('the answer was lost')
    },
  })
  await using bus = await createTestBus({ logger, onError: () => undefined, handlers: [handler] })
  await bus.send(contract, payload)
  const { records } = await bus.storage.inbox.query({})
  const body = Buffer.from(records[0]?.message.body ?? []).toString()
  await bus.advance(60_000)
  const [first = 'nothing', second] = attempts
  return {
    found: { first: withoutIds(first), second, storesSecret: body.includes(secret) },
    expected: { first: meant, second: first, storesSecret: meant.includes(secret) },
    body,
  }
}
