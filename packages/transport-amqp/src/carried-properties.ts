import type { BrokerProperties } from '@litebus/core/adapter'
import type { AmqpDriverProperties } from './driver.ts'
import { isShortString } from './headers.ts'

const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && Number(value) >= 0
const isText = (value: unknown): boolean => value !== '' && isShortString(value)

/**
 * Properties that a copy of a message keeps, with their protocol and client names. Excludes `user-id`, which must be
 * the publishing user, and `expiration`, which the broker also removes when it dead-letters.
 */
const carried: readonly (readonly [
  name: string,
  key: keyof AmqpDriverProperties,
  fits: (value: unknown) => boolean,
])[] = [
  ['content-encoding', 'contentEncoding', isText],
  ['correlation-id', 'correlationId', isText],
  ['reply-to', 'replyTo', isText],
  ['type', 'type', isText],
  ['app-id', 'appId', isText],
  ['priority', 'priority', isCount],
  ['timestamp', 'timestamp', isCount],
]

/** The properties that copies of a delivery must keep; undefined if there are none. */
export function readCarriedProperties(properties: AmqpDriverProperties): BrokerProperties | undefined {
  let found: Record<string, string | number> | undefined
  for (const [name, key, fits] of carried) {
    const value = properties[key]
    if (value !== undefined && fits(value)) (found ??= {})[name] = value as string | number
  }
  return found
}

/** Converts carried properties to the client's names, for publishing a copy. */
export function writeCarriedProperties(given: BrokerProperties): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    carried.filter(([name, , fits]) => fits(given[name])).map(([name, key]) => [key, given[name]]),
  )
}
