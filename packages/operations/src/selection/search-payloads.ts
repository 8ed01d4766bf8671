/* Fields are compared here, since a store can neither decrypt a body nor assume that it is JSON. */
import { Buffer } from 'node:buffer'
import type { Axis, Mutable, ScannedPayload, WorkFilter, WorkItem } from '@litebus/core/adapter'
import { sqlRequests, payloadOf, splitNotes } from '@litebus/core/internal'
import { lacksPayloads } from '../hidden-errors.ts'
import type { Context } from '../options.ts'
import { decodeCursor, encodeCursor } from '../pages.ts'
import type { Page, PageRequest, PayloadCoverage } from '../types.ts'
import { noteOnCount, type Note } from '../notes/note.ts'

/** Matches a field of a JSON payload, as it is stored. */
export interface PayloadMatch {
  /** Names separated by dots, such as `order.id`. In an array, any element can match. Empty for the payload itself. */
  readonly field: string
  /** The whole text, or the number, `true`, `false` or `null` as written. */
  readonly equals: string
}

/** A page reads no further after this time. */
const budgetMs = 3000
const portion = 1000

/** Reads a page of the messages of a filter whose payload matches. A page that is not the last can be short or empty. */
export async function searchPayloads(
  context: Context,
  { axis, payload, ...filter }: WorkFilter & { readonly axis: Axis; readonly payload: PayloadMatch },
  { limit, after: cursor }: PageRequest & { readonly limit: number },
): Promise<Page<WorkItem>> {
  const { work, clock } = context
  // The matches would reveal the payloads.
  if (context.hideErrorTexts === true) throw lacksPayloads('search them', 'select by key or id')
  const deadline = clock.monotonic() + budgetMs
  const coverage: Mutable<PayloadCoverage> = { examined: 0, expired: 0, unreadable: 0 }
  const hits: (readonly [id: string, partition: string | undefined])[] = []
  const isOver = (): boolean => hits.length === limit || clock.monotonic() > deadline
  let after = cursor === undefined ? undefined : (decodeCursor(cursor, 1)[0] ?? undefined)
  do {
    const scanned = await work.scanPayloads(axis, filter, payload.equals, { limit: portion, after })
    after = undefined
    for (const { item, position } of scanned) {
      after = position
      coverage.examined += item.selected
      coverage.expired += item.expired
      coverage.reached = item.at
      const { message, partition } = item
      try {
        if (message && (await hasField(context, message, payload))) hits.push([message.id, partition])
      } catch {
        coverage.unreadable += 1
      }
      if (isOver()) break
    }
  } while (after !== undefined && !isOver())
  // Partitions can share an id.
  const wanted = new Set(hits.map(String))
  const range = { limit: limit * (context.partitioned?.each.names.length ?? 1) }
  const found = await work.browse(axis, { ...filter, ids: hits.map(([id]) => id) }, range)
  return {
    items: found
      .map(({ item }) => item)
      .filter(({ message }) => wanted.has(String([message.id, message.partition]))),
    coverage,
    ...(after && { next: encodeCursor([after]) }),
  }
}

/** Says what a payload search has left out, if anything. */
export function noteOnGaps({ expired, unreadable }: Pick<PayloadCoverage, 'expired' | 'unreadable'>): Note[] {
  return [...noteOnCount('expiredPayloads', expired), ...noteOnCount('unreadablePayloads', unreadable)]
}

/** Rejects if the payload cannot be read. */
async function hasField(
  { cipher }: Context,
  message: NonNullable<ScannedPayload['message']>,
  { field, equals }: PayloadMatch,
): Promise<boolean> {
  const { body } = (await cipher.decryptMessage(message, 'brief')) ?? message
  // Numbers stay as written, so that large ones are not rounded.
  const value: unknown = JSON.parse(
    Buffer.from(payloadOf({ ...message, body })).toString(),
    (_, parsed: unknown, literal?: { readonly source?: string }) =>
      typeof parsed === 'string' ? parsed : (literal?.source ?? parsed),
  )
  const path = field === '' ? [] : field.split('.')
  const isRequest = message.contractName.startsWith(sqlRequests.prefix)
  return hasValue(splitNotes(isRequest ? Reflect.get(Object(value), 'payload') : value).json, path, equals)
}

function hasValue(value: unknown, path: readonly string[], wanted: string): boolean {
  if (Array.isArray(value)) return value.some((element) => hasValue(element, path, wanted))
  const [name, ...rest] = path
  if (name === undefined) return value === wanted
  return (
    typeof value === 'object' &&
    value !== null &&
    Object.hasOwn(value, name) &&
    hasValue(Reflect.get(value, name), rest, wanted)
  )
}
