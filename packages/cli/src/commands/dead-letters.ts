import { isUuid } from '@litebus/core/adapter'
import { defaultGroup } from '@litebus/core/internal'
import {
  listingDefaults,
  type DeadLetterFilter,
  type DeadLetterOverview,
  type GroupReport,
  type PlannedGroup,
  type RedrivePlan,
} from '@litebus/redrive'
import { postgresStorageDefaults } from '@litebus/storage-postgres'
import { openTool, type OpenTool } from '../connections.ts'
import type { Settings } from '../settings.ts'
import { ageOf, plain, json as toJson, table, type Column, type Terminal } from '../terminal.ts'
import { dateOf } from '../times.ts'
import { UsageError } from '../usage-error.ts'
import { approve } from './approve.ts'

/** The command-line options that select dead letters. */
export interface LetterOptions {
  readonly group?: readonly string[]
  readonly handlerGroup?: readonly string[]
  readonly error?: readonly string[]
  readonly key?: readonly string[]
  readonly place?: readonly string[]
  readonly contract?: readonly string[]
  readonly tenant?: readonly string[]
  readonly message?: readonly string[]
  readonly offsets?: readonly string[]
  readonly from?: string
  readonly before?: string
  readonly limit?: number
}

/** The command-line options of `redrive` and `purge`. */
export interface ActOptions extends LetterOptions {
  readonly target?: string
  readonly resume?: string
  readonly rate?: number
  readonly maxFailures?: number
  readonly maxRedrives?: number
  readonly watch?: number
  readonly stages?: boolean
  readonly dryRun?: boolean
  readonly approver?: string
  readonly reason?: string
  readonly confirm?: number
}

/** Prints dead letters grouped by cause. */
export async function groups(
  settings: Settings,
  terminal: Terminal,
  { json, ...options }: LetterOptions & { readonly json: boolean },
): Promise<void> {
  await using tool = await openTool(settings, terminal)
  const overview = await tool.redrive.groups(filterOf(options, terminal))
  if (json) {
    terminal.out(toJson(overview))
    assertRead(overview)
    return
  }
  for (const note of overview.notes) terminal.err(plain(note))
  if (overview.groups.length > 0) terminal.out(groupTable(overview.groups, terminal))
  else if (overview.unread.length === 0) terminal.out(noneOf(options))
  tellErrors(overview.groups, terminal)
  for (const place of overview.cutOff)
    terminal.err(`${plain(place)} has more dead letters than were read: raise --limit`)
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
  throw new Error(`expected to read all places, found that these could not be read: ${unread.join(', ')}`)
}

/** Prints one row per dead letter. */
export async function list(
  settings: Settings,
  terminal: Terminal,
  { json, ...options }: LetterOptions & { readonly json: boolean },
): Promise<void> {
  await using tool = await openTool(settings, terminal)
  const letters = await tool.redrive.list(filterOf(options, terminal))
  if (json) {
    terminal.out(toJson(letters))
    return
  }
  if (letters.length === 0) {
    terminal.out(noneOf(options))
    return
  }
  const rows = table(
    letters,
    [
      { title: 'message', value: ({ messageId }) => messageId },
      { title: 'place', value: ({ place }) => place },
      { title: 'contract', value: ({ contract }) => contract },
      ...handlerGroupColumn(letters),
      { title: 'code', value: ({ failure }) => failure.code },
      { title: 'attempts', value: ({ attempts }) => attempts },
      { title: 'dead for', value: ({ deadSince }) => sinceOf(deadSince) },
      { title: 'key', value: ({ orderingKey = '-' }) => orderingKey },
      { title: 'error', value: ({ errorText = '' }) => errorText },
    ],
    terminal,
  )
  terminal.out(rows)
  if (letters.length === (options.limit ?? listingDefaults.limit)) {
    terminal.err(`These are the first ${String(letters.length)}: raise --limit for more`)
  }
}

/** Prints the dead letters with an id, or else with that sender's id, without their payloads. */
export async function show(
  settings: Settings,
  terminal: Terminal,
  { json, messageId }: { readonly json: boolean; readonly messageId: string },
): Promise<void> {
  await using tool = await openTool(settings, terminal)
  const ids = spellingsOf(messageId)
  const byId = await tool.redrive.list({ messageIds: ids })
  const letters = byId.length > 0 ? byId : await tool.redrive.list({ sourceIds: ids, places: ['inbox'] })
  if (letters.length === 0) {
    throw new UsageError(
      `expected the id of a dead letter, found none with ${plain(messageId)}: see litebus dead-letters list`,
    )
  }
  if (json) terminal.out(toJson(letters))
  else {
    for (const letter of letters) {
      if (letter !== letters[0]) terminal.out('')
      const { failure, ...fields } = letter
      const lines = Object.entries({ ...fields, category: failure.category, code: failure.code })
      terminal.out(
        lines
          .map(
            ([name, value]) =>
              `${name.padEnd(14)} ${plain(value instanceof Date ? value.toISOString() : String(value))}`,
          )
          .join('\n'),
      )
    }
  }
}

/** Redrives in stages. Returns whether all selected dead letters were moved. */
export async function redrive(
  settings: Settings,
  terminal: Terminal,
  { json, ...options }: ActOptions & { readonly json: boolean },
): Promise<boolean> {
  await using tool = await openTool(settings, terminal)
  const { target, resume, rate, maxFailures, maxRedrives, watch, stages } = options
  if (resume !== undefined && !(await tool.hasBegun(resume))) {
    throw new UsageError(
      `expected --resume with the id of a redrive that has begun, found ${plain(resume)}: leave it out for a new one`,
    )
  }
  const plan = await tool.redrive.plan({
    ...filterOf(options, terminal),
    ...(target === undefined ? {} : { target }),
    ...(resume === undefined ? {} : { redriveId: resume }),
    ...(maxRedrives === undefined ? {} : { maxRedrives }),
  })
  if (!json) tellDatabase(tool, settings, terminal)
  if (isOnlyPlan(plan, terminal, { ...options, json, none: 'Nothing would move.' }))
    return options.dryRun === true || coversAll(plan, terminal)
  const approval = await approve(plan, terminal, { settings, options, tool, what: 'redrive' })
  // Printed first, so that the operator has the id if the process is killed.
  terminal.err(
    `Redrive ${plan.redriveId}: if it ends early, repeat this command with --resume ${plan.redriveId}`,
  )
  let hasMoved = false
  const report = await tool.redrive
    .execute(plan, {
      approval,
      ...(rate === undefined ? {} : { ratePerSecond: rate }),
      ...(maxFailures === undefined ? {} : { maxFailures }),
      ...(watch === undefined ? {} : { watchMs: watch * 1000 }),
      ...(stages === false ? { stages: [] } : {}),
      onProgress: ({ groupId, moved, chosen }) => {
        hasMoved ||= moved > 0
        if (terminal.isInteractive) terminal.err(`${groupId}  ${String(moved)} of ${String(chosen)}`)
      },
    })
    .catch((error: unknown) => {
      if (!hasMoved) throw error
      terminal.err(plain(error instanceof Error ? error.message : String(error)))
      return undefined
    })
  if (report === undefined) return false
  if (json) terminal.out(toJson(report))
  else terminal.out(reportTable(report.groups, terminal))
  for (const { groupId, stoppedBecause } of report.groups) {
    if (stoppedBecause !== undefined) terminal.err(`${groupId} stopped: ${plain(stoppedBecause)}`)
  }
  const unknown = report.groups.reduce((sum, one) => sum + one.moved - one.completed - one.failedAgain, 0)
  if (unknown > 0)
    terminal.err(
      `The outcome of ${String(unknown)} moved messages is unknown: check that their service handles them`,
    )
  if (report.groups.some(({ failedAgain }) => failedAgain > 0)) {
    // A resumed redrive skips the messages that were dead-lettered again during it.
    terminal.err(
      'Once the cause is fixed, start a new redrive; --error selects one error text, and --max-failures tolerates failures',
    )
    return false
  }
  const isDone = report.groups.every(({ chosen, moved }) => chosen === moved)
  if (!isDone) terminal.err(`To continue later, repeat this command with --resume ${report.redriveId}`)
  return coversAll(plan, terminal) && isDone
}

/** Deletes dead letters. Returns whether all selected ones were deleted. */
export async function purge(
  settings: Settings,
  terminal: Terminal,
  { json, ...options }: ActOptions & { readonly json: boolean },
): Promise<boolean> {
  await using tool = await openTool(settings, terminal)
  const plan = await tool.redrive.plan({ ...filterOf(options, terminal), forPurge: true })
  if (!json) tellDatabase(tool, settings, terminal)
  if (isOnlyPlan(plan, terminal, { ...options, json, none: 'Nothing would be deleted.' }))
    return options.dryRun === true || coversAll(plan, terminal)
  const approval = await approve(plan, terminal, { settings, options, tool, what: 'purge' })
  const purged = await tool.redrive.purge(plan, {
    approval,
    onProgress: (count) => {
      if (terminal.isInteractive) terminal.err(`${String(count)} of ${String(plan.count)}`)
    },
  })
  terminal.out(json ? toJson({ purged }) : `${String(purged)} dead letters deleted.`)
  return coversAll(plan, terminal) && purged === plan.count
}

/**
 * Returns whether a plan covers all selected dead letters. Prints advice for each place that was not read completely.
 */
function coversAll({ cutOff, refusedCount }: RedrivePlan, terminal: Terminal): boolean {
  for (const place of cutOff)
    terminal.err(
      `${plain(place)} has more dead letters than were read: repeat this command, or raise --limit`,
    )
  return cutOff.length === 0 && refusedCount === 0
}

/** Prints a plan. Returns true if the command ends there: it is a dry run, or there is nothing to do. */
function isOnlyPlan(
  plan: RedrivePlan,
  terminal: Terminal,
  {
    json,
    none,
    dryRun = false,
    confirm = 0,
    resume,
  }: ActOptions & { readonly json: boolean; readonly none: string },
): boolean {
  const isAll = dryRun || plan.count === 0
  for (const note of plan.notes) terminal.err(plain(note))
  if (!json) {
    const withTargets = plan.request.forPurge !== true
    terminal.out(plan.count === 0 ? none : groupTable(plan.groups, terminal, { withTargets }))
  } else if (isAll) terminal.out(toJson(plan))
  tellErrors(plan.groups, terminal)
  tellRefused(plan, terminal)
  const foundNothing = plan.count + plan.refusedCount + plan.cutOff.length === 0
  if (foundNothing && confirm > 0 && !dryRun && resume === undefined) {
    // Not an error, since a script may repeat a command that has finished.
    terminal.err(
      `Warning: expected ${String(confirm)} dead letters as confirmed, found none: check the filter, and repeat an option to give several values`,
    )
  }
  return isAll
}

/** Prints the dead letters that the plan excludes, grouped by reason. */
function tellRefused({ refused, refusedCount }: RedrivePlan, terminal: Terminal): void {
  for (const reason of new Set(refused.map((one) => one.reason))) {
    const [first, ...others] = refused.filter((one) => one.reason === reason)
    const who = plain(first?.letter.messageId ?? '')
    terminal.err(
      others.length === 0
        ? `${who} stays: ${plain(reason)}`
        : `${who} and ${String(others.length)} others stay: ${plain(reason)}`,
    )
  }
  const untold = refusedCount - refused.length
  if (untold > 0) terminal.err(`${String(untold)} more stay where they are`)
}

function tellDatabase(
  { address }: OpenTool,
  { schema = postgresStorageDefaults.schema }: Settings,
  terminal: Terminal,
): void {
  if (address !== undefined) terminal.err(plain(`Database ${address}, schema ${schema}`))
}

/** Prints the most frequent errors of each group that has several. */
function tellErrors(rows: DeadLetterOverview['groups'], terminal: Terminal): void {
  for (const { groupId, count, errors } of rows) {
    if (errors === undefined) continue
    terminal.err(`${groupId} has several errors; select one with --error TEXT:`)
    for (const error of errors)
      terminal.err(`  ${String(error.count)} of ${String(count)}  ${plain(error.text)}`)
  }
}

/** No column if all rows belong to the default group. */
function handlerGroupColumn(
  rows: readonly { readonly handlerGroup?: string }[],
): readonly Column<{ readonly handlerGroup?: string }>[] {
  if (rows.every(({ handlerGroup }) => handlerGroup === undefined)) return []
  return [{ title: 'handler group', value: ({ handlerGroup = defaultGroup }) => handlerGroup }]
}

function groupTable(
  rows: readonly (Omit<PlannedGroup, 'targets'> & { readonly targets?: readonly string[] })[],
  terminal: Terminal,
  { withTargets = false } = {},
): string {
  return table(
    rows,
    [
      { title: 'group', value: ({ groupId }) => groupId },
      { title: 'place', value: ({ place }) => place },
      ...(rows.some(({ place, origin }) => origin !== place)
        ? [{ title: 'origin', value: ({ origin }: { origin: string }) => origin }]
        : []),
      { title: 'contract', value: ({ contract }) => contract },
      ...handlerGroupColumn(rows),
      { title: 'category', value: ({ failure }) => failure.category },
      { title: 'code', value: ({ failure }) => failure.code },
      { title: 'count', value: ({ count }) => count },
      { title: 'oldest', value: ({ oldest }) => sinceOf(oldest) },
      { title: 'newest', value: ({ newest }) => sinceOf(newest) },
      { title: 'attempts', value: ({ attempts }) => attempts },
      { title: 'redriven', value: ({ redrives }) => redrives },
      ...(withTargets
        ? [
            {
              title: 'goes to',
              value: ({ targets = [] }: { targets?: readonly string[] }) => targets.join(', '),
            },
          ]
        : []),
      { title: 'error', value: ({ errorText = '' }) => errorText },
    ],
    terminal,
  )
}

function reportTable(rows: readonly GroupReport[], terminal: Terminal): string {
  return table(
    rows,
    [
      { title: 'group', value: ({ groupId }) => groupId },
      { title: 'of', value: ({ chosen }) => chosen },
      { title: 'moved', value: ({ moved }) => moved },
      { title: 'completed', value: ({ completed }) => completed },
      { title: 'failed again', value: ({ failedAgain }) => failedAgain, isAlarm: true },
      { title: 'done before', value: ({ absorbed }) => absorbed },
      {
        title: 'kept',
        value: ({ kept }) =>
          Object.entries(kept)
            .map(([code, count]) => `${code} ${String(count)}`)
            .join(', '),
      },
    ],
    terminal,
  )
}

function sinceOf(date: Date | undefined): string {
  return date === undefined ? '-' : ageOf(Math.max(0, Date.now() - date.getTime()))
}

function filterOf(
  {
    handlerGroup,
    error,
    key,
    group,
    place,
    contract,
    tenant,
    message,
    offsets,
    from,
    before,
    limit,
  }: LetterOptions,
  terminal: Terminal,
): DeadLetterFilter & { readonly limit?: number } {
  const timeOf = (option: string, text: string): Date => {
    const date = dateOf(option, text)
    if (!text.endsWith('Z')) terminal.err(`${option} ${plain(text)} means ${date.toISOString()}`)
    return date
  }
  return {
    ...(handlerGroup === undefined ? {} : { handlerGroups: handlerGroup }),
    ...(error === undefined ? {} : { errors: error }),
    ...(key === undefined ? {} : { orderingKeys: key }),
    ...(group === undefined ? {} : { groups: group }),
    ...(place === undefined ? {} : { places: place }),
    ...(contract === undefined ? {} : { contracts: contract }),
    ...(tenant === undefined ? {} : { tenants: tenant }),
    ...(message === undefined ? {} : { messageIds: message.flatMap(spellingsOf) }),
    ...(offsets === undefined ? {} : { offsets: offsets.map(rangeOf) }),
    ...(from === undefined ? {} : { from: timeOf('--from', from) }),
    ...(before === undefined ? {} : { before: timeOf('--before', before) }),
    ...(limit === undefined ? {} : { limit }),
  }
}

function rangeOf(text: string): NonNullable<DeadLetterFilter['offsets']>[number] {
  const [partition, from, to] = /^(\d+):(\d+)-(\d+)$/u.exec(text)?.slice(1).map(Number) ?? []
  if (partition !== undefined && from !== undefined && to !== undefined) return { partition, from, to }
  throw new UsageError(`expected --offsets as partition:first-last, such as 0:100-250, found ${plain(text)}`)
}

/** Stores write UUIDs in lower case; brokers keep an id as it was sent. */
function spellingsOf(id: string): readonly string[] {
  return isUuid(id.toLowerCase()) ? [...new Set([id, id.toLowerCase()])] : [id]
}
