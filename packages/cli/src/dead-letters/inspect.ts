import { definedOptions } from '@litebus/core/internal'
import type { DeadLetter, DeadLetterOverview } from '@litebus/redrive'
import { listingDefaults, maxLimit } from '@litebus/redrive/internal'
import { json as toJson, plain } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { resolveFilter } from './near-match.ts'
import { spellingsOf, type LetterOptions } from './options.ts'
import { groupTable, letterTable, tellErrors } from './tables.ts'
import { isStore, openTool, type LetterCommand } from './tool.ts'

/** Prints dead letters grouped by cause. */
export async function groups(command: LetterCommand): Promise<void> {
  const { terminal, json, options } = command
  await using tool = await openTool(command)
  const overview = await tool.redrive.groups(await resolveFilter(tool))
  if (json) {
    terminal.out(toJson(overview))
    assertRead(overview)
    return
  }
  for (const note of overview.notes) terminal.err(plain(note))
  if (overview.groups.length > 0) terminal.out(groupTable(overview.groups, terminal))
  else if (overview.unread.length === 0) terminal.out(noneOf(options))
  tellErrors(overview.groups, terminal)
  for (const place of overview.cutOff) {
    const total = overview.totals?.[place]
    const inAll = total === undefined ? '' : ` (the broker reports ${String(total)})`
    const advice = options.limit === maxLimit ? 'redrive or purge these to see the others' : 'raise --limit'
    terminal.err(
      overview.uncertain?.includes(place) === true
        ? `${plain(place)} shows one dead letter of each ordering key at a time, so it may have others${inAll}`
        : `${plain(place)} has more dead letters than were read${inAll}: ${advice}`,
    )
  }
  assertRead(overview)
}

/** The text for an empty result. It distinguishes "no match for the filter" from "no dead letters at all". */
function noneOf(options: LetterOptions): string {
  const isNarrowed = Object.keys(options).some((name) => name !== 'limit' && name !== 'place')
  return isNarrowed ? 'No dead letters match the filter.' : 'No dead letters.'
}

/** Throws if a place could not be read, so that it is not mistaken for an empty one. */
function assertRead({ unread }: Pick<DeadLetterOverview, 'unread'>): void {
  if (unread.length === 0) return
  throw new Error(`These places could not be read: ${unread.join(', ')}`)
}

/** Prints one row per dead letter. */
export async function list(command: LetterCommand): Promise<void> {
  const { terminal, json, options } = command
  await using tool = await openTool(command)
  const letters = await tool.redrive.list(await resolveFilter(tool))
  if (json) terminal.out(toJson(letters))
  else terminal.out(letters.length === 0 ? noneOf(options) : letterTable(letters, terminal))
  if (letters.length === (options.limit ?? listingDefaults.limit)) {
    const advice = letters.length < maxLimit ? 'raise --limit' : 'use filters'
    terminal.err(`These are the first ${String(letters.length)}: ${advice} for more`)
  }
}

type Shown = DeadLetter & { readonly headers?: Readonly<Record<string, string>> | undefined }

/** Prints the dead letters with an id, or else with that sender's id, without their payloads. */
export async function show(command: LetterCommand): Promise<void> {
  const { terminal, json, options, argument: messageId = '' } = command
  const { headers = false } = options
  const limit = definedOptions({ limit: options.limit })
  await using tool = await openTool(command)
  const { redrive, operations } = tool
  const ids = spellingsOf(messageId)
  let letters = await redrive.list({ messageIds: ids, ...limit })
  if (letters.length === 0 && operations !== undefined)
    letters = await redrive.list({ sourceIds: ids, places: ['inbox'], ...limit })
  if (letters.length === 0) {
    throw new UsageError(
      `No dead letter has the id ${plain(messageId)}: see litebus dead-letters list, or litebus find for messages in any state`,
    )
  }
  const shown: Shown[] = []
  for (const letter of letters) {
    const { place } = letter
    if (headers && !isStore(place))
      terminal.err(`--headers does not apply to ${plain(place)}, which is on a broker`)
    const payload = headers && isStore(place) ? await operations?.payload(place, letter.messageId) : undefined
    shown.push({ ...letter, headers: payload?.headers })
  }
  terminal.out(json ? toJson(shown) : shown.map(detailsOf).join('\n\n'))
}

function detailsOf({ failure, failures = [], headers = {}, ...fields }: Shown): string {
  const line = (name: string, value: string): string => `${name.padEnd(14)} ${plain(value)}`.trimEnd()
  return [
    ...Object.entries({ ...fields, ...failure }).map(([name, value]) =>
      line(name, value instanceof Date ? value.toISOString() : String(value)),
    ),
    ...Object.entries(headers).map(([name, value]) => line('header', `${name}: ${value}`)),
    ...failures.map(({ attempt, at, category, code, text = '' }) =>
      line(`attempt ${String(attempt)}`, `${at.toISOString()}  ${category}  ${code}  ${text}`),
    ),
  ].join('\n')
}
