import {
  listingDefaults,
  type DeadLetterFilter,
  type DeadLetterOverview,
  type GroupReport,
  type PlannedGroup,
  type RedrivePlan,
} from '@litebus/redrive'
import { openTool } from '../connections.ts'
import type { Settings } from '../settings.ts'
import { ageOf, plain, json as toJson, table, type Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { approve } from './approve.ts'

/** The command-line options that select dead letters. */
export interface LetterOptions {
  readonly group?: readonly string[]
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
  const overview = await tool.redrive.groups(filterOf(options))
  if (json) {
    terminal.out(toJson(overview))
    assertRead(overview)
    return
  }
  for (const note of overview.notes) terminal.err(plain(note))
  if (overview.groups.length > 0) terminal.out(groupTable(overview.groups, terminal))
  else if (overview.unread.length === 0) terminal.out(noneOf(options))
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
  const letters = await tool.redrive.list(filterOf(options))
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
      { title: 'code', value: ({ failure }) => failure.code },
      { title: 'attempts', value: ({ attempts }) => attempts },
      { title: 'dead for', value: ({ deadSince }) => sinceOf(deadSince) },
    ],
    terminal,
  )
  terminal.out(rows)
  if (letters.length === (options.limit ?? listingDefaults.limit)) {
    terminal.err(`These are the first ${String(letters.length)}: raise --limit for more`)
  }
}

/** Prints all details of one dead letter except its payload. */
export async function show(
  settings: Settings,
  terminal: Terminal,
  { json, messageId }: { readonly json: boolean; readonly messageId: string },
): Promise<void> {
  await using tool = await openTool(settings, terminal)
  const letters = await tool.redrive.list({ messageIds: [messageId] })
  if (letters.length === 0) {
    throw new UsageError(
      `expected the id of a dead letter, found none with ${plain(messageId)}: see litebus dead-letters list`,
    )
  }
  if (json) terminal.out(toJson(letters))
  else {
    for (const letter of letters) {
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
    ...filterOf(options),
    ...(target === undefined ? {} : { target }),
    ...(resume === undefined ? {} : { redriveId: resume }),
    ...(maxRedrives === undefined ? {} : { maxRedrives }),
  })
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
  if (report.groups.some(({ failedAgain }) => failedAgain > 0)) {
    // A resumed redrive skips the messages that were dead-lettered again during it.
    terminal.err('Once the cause is fixed, start a new redrive')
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
  const plan = await tool.redrive.plan({ ...filterOf(options), forPurge: true })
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
  }: { readonly json: boolean; readonly none: string; readonly dryRun?: boolean },
): boolean {
  const isAll = dryRun || plan.count === 0
  for (const note of plan.notes) terminal.err(plain(note))
  if (!json) {
    const withTargets = plan.request.forPurge !== true
    terminal.out(plan.count === 0 ? none : groupTable(plan.groups, terminal, { withTargets }))
  } else if (isAll) terminal.out(toJson(plan))
  tellRefused(plan, terminal)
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

function filterOf({
  group,
  place,
  contract,
  tenant,
  message,
  offsets,
  from,
  before,
  limit,
}: LetterOptions): DeadLetterFilter & { readonly limit?: number } {
  return {
    ...(group === undefined ? {} : { groups: group }),
    ...(place === undefined ? {} : { places: place }),
    ...(contract === undefined ? {} : { contracts: contract }),
    ...(tenant === undefined ? {} : { tenants: tenant }),
    ...(message === undefined ? {} : { messageIds: message }),
    ...(offsets === undefined ? {} : { offsets: offsets.map(rangeOf) }),
    ...(from === undefined ? {} : { from: dateOf('--from', from) }),
    ...(before === undefined ? {} : { before: dateOf('--before', before) }),
    ...(limit === undefined ? {} : { limit }),
  }
}

function rangeOf(text: string): NonNullable<DeadLetterFilter['offsets']>[number] {
  const [partition, from, to] = /^(\d+):(\d+)-(\d+)$/u.exec(text)?.slice(1).map(Number) ?? []
  if (partition !== undefined && from !== undefined && to !== undefined) return { partition, from, to }
  throw new UsageError(`expected --offsets as partition:first-last, such as 0:100-250, found ${plain(text)}`)
}

function dateOf(option: string, text: string): Date {
  const date = new Date(text)
  // `Date` would also parse `7` as July 2001, and `01/02/2026` as a day in January.
  if (/^\d{4}-\d{2}-\d{2}/u.test(text) && !Number.isNaN(date.getTime())) return date
  throw new UsageError(`expected ${option} to be a time such as 2026-01-31T08:00Z, found ${plain(text)}`)
}
