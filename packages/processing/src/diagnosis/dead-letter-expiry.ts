/* Decides which old dead letters retention may delete. The bus deletes by this, and the doctor counts what remains. */
import type {
  Axis,
  Finding,
  ListRange,
  ListPosition,
  LiveInstance,
  OperationsStore,
} from '@litebus/core/adapter'
import { Family, isDead, isQueued } from '../families/family.ts'
import type { ProblemSource } from './problem-source.ts'
import { skipsDeadLetters } from './situation.ts'

/** The start of the names under which buses record their `deadLetterMs`: it is followed by the axis, a colon and the group. */
export const expiryNotePrefix = 'litebus:expiry:'

/** The expiry of the dead letters of one group. */
export interface Expiry {
  /** Their store. */
  readonly axis: Axis
  /** Their group. */
  readonly group: string
  /** They have to be dead letters since before this time. */
  readonly before: Date
  /** Whether the processor of the group lets a key continue after a dead letter. */
  readonly skipsDeadLetters: boolean
}

/** The ids of old dead letters: those that may be deleted, and those that an ordering key or a workflow keeps. */
export interface Overdue extends Readonly<Record<'expired' | 'ofKey' | 'ofWorkflow', readonly string[]>> {
  /** Where the next range begins; absent at the end. */
  readonly next: ListPosition | undefined
}

/** Examines a range of the old dead letters. */
export async function readOverdue(
  { work, families }: Pick<OperationsStore, 'work' | 'families'>,
  { axis, group, before, skipsDeadLetters: isKeyFree }: Expiry,
  range: ListRange,
): Promise<Overdue> {
  const rows = await work.browse(axis, { state: 'parked', group, before }, range)
  const old = rows.map(({ item }) => item).filter(({ message }) => (message.endedAt ?? before) < before)
  const ofKey = old
    .filter(
      ({ message, isSetAside }) => message.orderingKey !== undefined && isSetAside !== true && !isKeyFree,
    )
    .map(({ message }) => message.id)
  const others = old.map(({ message }) => message.id).filter((id) => !ofKey.includes(id))
  const needed = axis === 'inbox' ? await neededByWorkflows(new Family(families), others) : new Set()
  return {
    expired: others.filter((id) => !needed.has(id)),
    ofKey,
    ofWorkflow: others.filter((id) => needed.has(id)),
    next: rows.length === range.limit ? rows.at(-1)?.position : undefined,
  }
}

/** A parent that is a dead letter can still be redriven, and then needs its children. So they expire after it. */
async function neededByWorkflows(family: Family, ids: readonly string[]): Promise<Set<string>> {
  const members = await family.read(ids)
  const links = await family.above(members)
  const needed = new Set(
    links.filter(({ parent }) => isQueued(parent) || isDead(parent)).map(({ child }) => child.id),
  )
  // This reads the children of all at once.
  await family.below(members)
  for (const member of members)
    if ((await family.descendants([member], () => true)).some(isQueued)) needed.add(member.id)
  return needed
}

const hourMs = 3_600_000
const examined = 1000

/** Counts the dead letters that remain although their time has passed. */
export async function checkExpiry(
  { store, storage, timers }: ProblemSource,
  instances: readonly LiveInstance[],
): Promise<readonly Finding[]> {
  const findings: Finding[] = []
  for (const { stream, value, ageMs } of await storage.subscriptions.streams.list()) {
    // A running bus renews its note every hour. An older one is from options that have been removed.
    if (!stream.startsWith(expiryNotePrefix) || ageMs > 2 * hourMs) continue
    const [name, group = ''] = stream.slice(expiryNotePrefix.length).split(/:(.*)/su)
    const axis = name === 'outbox' ? name : 'inbox'
    const before = new Date(Math.max(0, (await timers.state()).now - value - hourMs))
    const expiry = {
      axis,
      group,
      before,
      skipsDeadLetters: skipsDeadLetters(instances, { axis, group }),
    } as const
    const { next, ...overdue } = await readOverdue(store, expiry, { limit: examined })
    const counts = (Object.keys(reasons) as (keyof typeof reasons)[])
      .filter((reason) => overdue[reason].length > 0)
      .map((reason) => `${reasons[reason]}: ${String(overdue[reason].length)}.`)
    if (counts.length === 0) continue
    findings.push({
      check: 'retention',
      severity: 'warning',
      problem: `The group ${group} of the ${axis} has dead letters that are older than its deadLetterMs. ${next === undefined ? '' : `These are the counts among the first ${String(examined)}. `}${counts.join(' ')}`,
      remedy:
        'Redrive, skip or purge them. If retention has not reached them, check the logs of the service.',
    })
  }
  return findings
}

const reasons = {
  ofKey: 'Kept for their ordering key',
  ofWorkflow: 'Kept for a parent or an unfinished child job',
  expired: 'Not reached by retention',
} as const
