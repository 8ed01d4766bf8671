/* The list of what the copy of an error omits by name, because it carries credentials or the values of a request. */
import { EventEmitter } from 'node:events'
import { clientNames, requestNames, storedOf } from '@litebus/core/internal'
import { isError, isObject, peek, statusOf } from './error-members.ts'

/** A member of an error, or of an object within it. */
interface Member {
  readonly holder: object
  readonly value: unknown
  /** Whether the holder is an error's `response`, or is thrown in place of an error. */
  readonly isOfResponse: boolean
}

const hasText = (holder: object, name: string): boolean => typeof peek(holder, name) === 'string'

/** Each row has names, and tells their use by a library from that by an application. */
const omissions: readonly (readonly [names: readonly string[], applies: (member: Member) => boolean])[] = [
  [requestNames, () => true],
  [clientNames, ({ value }) => holdsMachinery(value)],
  [['url'], ({ isOfResponse }) => isOfResponse],
  // The request and a header of the answer in the AI SDK, and a process that could not be started.
  [['requestBodyValues', 'set-cookie', 'spawnargs'], () => true],
  // Sequelize has the statement in `sql`. The others have it in `query`, as an application's search may too.
  [['parameters'], ({ holder }) => hasText(holder, 'sql') || 'driverError' in holder],
  [['parameters', 'args'], ({ holder }) => hasText(holder, 'query') && 'args' in holder && 'types' in holder],
  [['params'], ({ holder }) => hasText(holder, 'query') && isOfDrizzle(holder)],
  // The `command` of ioredis.
  [['args'], ({ holder, value }) => Array.isArray(value) && Object.keys(holder).join() === 'name,args'],
]

/** Whether a member is omitted because of its name. A number or boolean carries no credential. */
export function isOmittedByName(name: string, member: Member): boolean {
  const { value } = member
  if (typeof value !== 'string' && !isObject(value)) return false
  return omissions.some(([names, applies]) => names.includes(name) && applies(member))
}

const quotedRequestName = new RegExp(`"(?:${requestNames.join('|')})"`, 'u')

/** Whether a JSON text may describe a request. */
export function mentionsRequest(json: string): boolean {
  return quotedRequestName.test(json)
}

/** The members in which clients keep the body of an answer. */
const bodyNames: readonly string[] = ['data', 'body', 'text', 'error']

/**
 * Whether a member is the body of an answer. That is the provider's data, so nothing in it is omitted by name. ky, OpenAI, undici and
 * the AI SDK keep it on the error itself, beside the status and the headers.
 */
export function isBody(name: string, { holder, isOfResponse }: Omit<Member, 'value'>): boolean {
  if (!bodyNames.includes(name)) return false
  if (isOfResponse) return 'headers' in holder
  return (
    isError(holder) &&
    typeof statusOf(holder) === 'number' &&
    (['headers', 'responseHeaders'].some((one) => one in holder) || isFetchResponse(peek(holder, 'response')))
  )
}

function isFetchResponse(value: unknown): boolean {
  return storedOf(value) === undefined && Object.prototype.toString.call(value) === '[object Response]'
}

function isOfDrizzle(error: object): boolean {
  return hasText(error, 'message') && (error as Error).message.startsWith('Failed query: ')
}

/** Functions and event emitters tell the client of a library from data. */
function holdsMachinery(value: unknown): boolean {
  if (!isObject(value) || storedOf(value) !== undefined) return false
  return Object.keys(value).some((name) => {
    const member = peek(value, name)
    return typeof member === 'function' || (storedOf(member) === undefined && member instanceof EventEmitter)
  })
}
