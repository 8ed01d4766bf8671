import { definedOptions, isUuid } from '@litebus/core/internal'
import type { MessageSelection } from '@litebus/operations'
import type { DeadLetterFilter } from '@litebus/redrive'
import type { ActionOptions } from '../operations/perform.ts'
import { trimmedIds } from '../option-parsers.ts'
import { plain, type Terminal } from '../terminal.ts'
import { periodOf } from '../times.ts'
import { UsageError } from '../usage-error.ts'

/** The command-line options that select dead letters. */
export interface LetterOptions extends Pick<
  MessageSelection,
  'payload' | 'why' | 'encryptionKey' | 'correlationId' | 'idempotencyKey'
> {
  readonly cause?: readonly string[]
  readonly group?: readonly string[]
  readonly handlerGroup?: readonly string[]
  readonly error?: readonly string[]
  readonly key?: readonly string[]
  readonly outbox?: boolean
  readonly place?: readonly string[]
  readonly contract?: readonly string[]
  readonly tenant?: readonly string[]
  readonly message?: readonly string[]
  readonly offsets?: readonly string[]
  readonly from?: string
  readonly before?: string
  readonly limit?: number
}

/** The command-line options of `show`, `redrive` and `purge`. */
export interface ActOptions extends LetterOptions, ActionOptions {
  readonly headers?: boolean
  readonly target?: string
  readonly resume?: string | undefined
  readonly rate?: number
  readonly maxFailures?: number
  readonly maxRedrives?: number
  readonly alone?: boolean
  readonly watch?: number
  readonly stages?: boolean
}

/** Converts the options to a filter, and prints how their times were read. */
export function filterOf(
  options: LetterOptions,
  terminal: Terminal,
): DeadLetterFilter & { readonly limit?: number } {
  const { group, handlerGroup = group, place, outbox = false } = options
  const former = group?.find((name) => /^[0-9a-f]{8}$/u.test(name))
  if (former !== undefined)
    throw new UsageError(
      `expected --group to name a handler group, found ${former}, which looks like a cause: pass it as --cause, or else as --handler-group`,
    )
  return definedOptions<ReturnType<typeof filterOf>>({
    handlerGroups: handlerGroup,
    errors: options.error,
    orderingKeys: options.key,
    groups: options.cause,
    places: outbox ? ['outbox', ...(place ?? [])] : place,
    contracts: options.contract,
    tenants: options.tenant,
    messageIds: options.message?.flatMap(spellingsOf),
    offsets: options.offsets?.map(rangeOf),
    ...periodOf(options, terminal),
    limit: options.limit,
  })
}

function rangeOf(text: string): NonNullable<DeadLetterFilter['offsets']>[number] {
  const [partition, from, to] = /^(\d+):(\d+)-(\d+)$/u.exec(text)?.slice(1).map(Number) ?? []
  if (partition !== undefined && from !== undefined && to !== undefined) return { partition, from, to }
  throw new UsageError(`expected --offsets as partition:first-last, such as 0:100-250, found ${plain(text)}`)
}

/**
 * The ids that a given one may mean. Stores write UUIDs in lower case, and brokers keep an id as it was sent. So an id with white
 * space around it stands both for the trimmed id and for itself.
 */
export function spellingsOf(given: string): readonly string[] {
  const id = given.trim()
  return [...new Set(isUuid(id.toLowerCase()) ? [id, id.toLowerCase(), given] : [id || given, given])]
}

/** Adds the ids that were given as arguments. */
export function withIds<T extends LetterOptions>(ids: readonly string[], options: T): T {
  return ids.length === 0
    ? options
    : { ...options, message: [...trimmedIds(ids), ...(options.message ?? [])] }
}
