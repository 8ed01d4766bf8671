import { ArgumentError, type Clock, type Logger } from '@litebus/core'
import {
  isolateLogger,
  optional,
  resolveOptions,
  type OptionShape,
  type RedriveAudit,
} from '@litebus/core/adapter'
import {
  checkRequest,
  checkShape,
  listingDefaults,
  maxLimit,
  requestDefaults,
  resolvePace,
  type RedrivePace,
  type RedriveRequest,
} from './arguments.ts'
import { purgeBatch } from './batch.ts'
import type { DeadLetter, DeadLetterFilter } from './dead-letter.ts'
import { createRateLimiter, redriveGroups, type GroupReport } from './execute.ts'
import { groupIdOf, groupLetters, isMeant, type DeadLetterGroup } from './groups.ts'
import { assertAllowed, maxBatch, type Approval, type Credentials } from './guard.ts'
import { countBegun, readHistory, type History } from './history.ts'
import { countOvertaking } from './key-order.ts'
import type { DeadLetterPlace, OpenPlace } from './place.ts'
import {
  plannedGroups,
  selectLetters,
  type PlannedGroup,
  type RedrivePlan,
  type RefusedLetter,
} from './plan.ts'

/** Options of {@link createRedrive}. */
export interface RedriveOptions {
  /** The places that store dead letters. */
  readonly places: readonly DeadLetterPlace[]
  /** Records each step. Any process that reads the same audit can resume a redrive. */
  readonly audit: RedriveAudit
  /**
   * The application's users, which may read dead letters but not change them.
   * @defaultValue nobody may change anything
   */
  readonly credentials?: Credentials
  /**
   * How long the audit is kept, in milliseconds: each redrive and purge deletes older records first. If a log such as
   * Kafka retains dead letters for longer, redriven ones are listed again.
   * @defaultValue 365 days
   */
  readonly auditRetentionMs?: number
  /** Where log lines go. @defaultValue warnings and errors go to the console */
  readonly logger?: Logger
  /** The clock. @defaultValue the clock of the machine */
  readonly clock?: Clock
}

/** What was found in all places. */
export interface DeadLetterOverview {
  /** The largest group first. */
  readonly groups: readonly DeadLetterGroup[]
  /** Names of places with more dead letters than were read. */
  readonly cutOff: readonly string[]
  /** For the places in `cutOff`, the number of messages that their broker reports, whatever the filter. */
  readonly totals?: Readonly<Record<string, number>>
  /** Names of places that could not be read; the notes say why. */
  readonly unread: readonly string[]
  /** Notes for the operator, such as the side effects of reading. */
  readonly notes: readonly string[]
}

/** How a plan is executed. */
export interface ExecuteOptions extends RedrivePace {
  /** The approval for this operation. */
  readonly approval: Approval
  /** Called after each batch with the progress of its group. */
  readonly onProgress?: (report: GroupReport) => void
}

/** How the letters of a plan are deleted. */
export interface PurgeOptions {
  /** The approval for this operation. */
  readonly approval: Approval
  /** Called after each batch with the number deleted so far. */
  readonly onProgress?: (purged: number) => void
}

/** What a redrive has done. */
export interface RedriveReport {
  /** Its id. */
  readonly redriveId: string
  /** The result for each group. */
  readonly groups: readonly GroupReport[]
}

/** Dead letters of several places in one list. */
export interface Redrive {
  /** Groups by cause. Stores count all their dead letters; from a broker, at most `limit` are read. */
  groups(filter?: DeadLetterFilter & { readonly limit?: number }): Promise<DeadLetterOverview>
  /** Letters one by one, at most `limit` (default 100). */
  list(filter?: DeadLetterFilter & { readonly limit?: number }): Promise<readonly DeadLetter[]>
  /** Plans what a redrive would do; needs no approval. */
  plan(request?: RedriveRequest): Promise<RedrivePlan>
  /**
   * Redrives the dead letters of a plan, each group in its own stages. Dead letters of one ordering key keep their order.
   *
   * @throws InvalidOperationError when the guard refuses a batch; earlier batches are complete, and a plan with the
   * same id resumes the redrive.
   */
  execute(plan: RedrivePlan, options: ExecuteOptions): Promise<RedriveReport>
  /**
   * Deletes the dead letters of a plan.
   *
   * @throws InvalidOperationError as `execute` does.
   */
  purge(plan: RedrivePlan, options: PurgeOptions): Promise<number>
}

const shape: OptionShape<RedriveOptions> = {
  places: 'list',
  audit: { members: ['append', 'read', 'countRedrives', 'forget'] },
  credentials: { members: ['application'], optional: true },
  auditRetentionMs: optional.where(
    optional.any(365 * 86_400_000),
    (ms: number) => ms >= 0,
    'to be a time in milliseconds',
  ),
  logger: optional.logger,
  clock: optional.clock,
}

const shownRefusals = 100

/**
 * Builds the tool.
 *
 * @throws OptionsError naming every option that is missing, misspelt or of the wrong kind.
 * @throws ArgumentError when places share a name, or an option makes no sense.
 */
export function createRedrive(options: RedriveOptions): Redrive {
  const { options: resolved, checks } = resolveOptions<RedriveOptions, 'credentials'>('redrive', options, {
    shape,
  })
  const { places, audit, credentials, auditRetentionMs, clock } = resolved
  const logger = isolateLogger(resolved.logger)
  const names = places.map(({ name }) => name)
  const twice = names.find((name, index) => names.indexOf(name) !== index)
  if (twice !== undefined) throw new ArgumentError(`expected places with unique names, found ${twice} twice`)
  if (checks.faults.length > 0) throw new ArgumentError(checks.faults.join('; '))

  const meant = ({ places: wanted }: DeadLetterFilter): readonly DeadLetterPlace[] => {
    const unknown = wanted?.find((name) => !names.includes(name))
    if (unknown === undefined) return places.filter(({ name }) => wanted?.includes(name) ?? true)
    throw new ArgumentError(`expected places of ${names.join(', ')}, found ${unknown}`)
  }
  /** Opens a place for `work` and closes it afterwards, so that only one place holds dead letters at a time. */
  const within = async <T>(
    place: DeadLetterPlace,
    { filter, onlyLooks }: { readonly filter: RedriveRequest; readonly onlyLooks: boolean },
    work: (open: OpenPlace, history: History) => Promise<T> | T,
  ): Promise<T> => {
    const open = await place.open(filter.limit ?? requestDefaults.limit, { onlyLooks, filter })
    try {
      return await work(open, await readHistory(audit, place.name, open.letters))
    } finally {
      await open.close().catch((error: unknown) => {
        logger.warn('a place of dead letters could not be closed', {
          place: place.name,
          error: String(error),
        })
      })
    }
  }
  /** Opens a place to change it. */
  const changing = async (
    place: DeadLetterPlace,
    { request, approval }: { readonly request: RedriveRequest; readonly approval: Approval },
    work: (open: OpenPlace, history: History) => Promise<void>,
  ): Promise<void> => {
    // Check the guard first, so that an unauthorized call does not open the place and hold its dead letters.
    assertAllowed({ place, count: 0, leadsBack: false }, { approval, credentials, clock })
    await audit.forget(new Date(clock.now() - auditRetentionMs)).catch((error: unknown) => {
      logger.warn('old records of the redrive audit could not be deleted', { error: String(error) })
    })
    await within(place, { filter: request, onlyLooks: false }, async (open, history) => {
      // Settle records that were already removed: a log resumes after its settled prefix, so the next read is shorter.
      await open.settle(open.letters.filter((letter) => history.isGone(letter)))
      await work(open, history)
    })
  }
  const assertBatch = (
    place: DeadLetterPlace,
    open: OpenPlace,
    {
      letters,
      approval,
      target,
    }: { letters: readonly DeadLetter[]; approval: Approval; target?: string | undefined },
  ): void => {
    const leadsBack = letters.some((letter) => open.isItself(open.targetOf(letter, target) ?? ''))
    assertAllowed({ place, count: letters.length, leadsBack }, { approval, credentials, clock })
  }

  return {
    async groups(filter = {}) {
      checkRequest(filter)
      const groups: DeadLetterGroup[] = []
      const cutOff: string[] = []
      const unread: string[] = []
      const notes: string[] = []
      const totals = new Map<string, number>()
      const read = async (place: DeadLetterPlace): Promise<void> => {
        if (place.groups !== undefined) {
          const counted = await place.groups(filter)
          const redrives = await audit.countRedrives(
            place.name,
            counted.map(({ groupId }) => groupId),
          )
          for (const group of counted) groups.push({ ...group, redrives: redrives.get(group.groupId) ?? 0 })
          return
        }
        await within(place, { filter, onlyLooks: true }, (open, history) => {
          const letters = open.letters.filter((letter) => !history.isGone(letter) && isMeant(letter, filter))
          groups.push(...groupLetters(letters, (groupId) => history.redrivesOfGroup(groupId)))
          if (open.hasMore) cutOff.push(place.name)
          if (open.hasMore && open.total !== undefined) totals.set(place.name, open.total)
          if (place.trace !== undefined && open.letters.length > 0)
            notes.push(`${place.name}: ${place.trace}`)
        })
      }
      for (const place of meant(filter)) {
        await read(place).catch((error: unknown) => {
          unread.push(place.name)
          notes.push(`${place.name}: ${error instanceof Error ? error.message : String(error)}`)
        })
      }
      groups.sort((one, other) => other.count - one.count || Number(one.oldest) - Number(other.oldest))
      return {
        groups,
        cutOff,
        unread,
        notes,
        ...(totals.size === 0 ? {} : { totals: Object.fromEntries(totals) }),
      }
    },
    async list(filter = {}) {
      checkRequest(filter)
      const { limit = listingDefaults.limit } = filter
      // A broker cannot filter, so read more than the limit: matching dead letters may be behind others.
      const wide = { ...filter, limit: Math.max(limit, requestDefaults.limit) }
      const found: DeadLetter[] = []
      for (const place of meant(filter)) {
        if (found.length >= limit) break
        const request = place.canSearch === true ? { ...filter, limit: limit - found.length } : wide
        await within(place, { filter: request, onlyLooks: true }, (open, history) => {
          const letters = open.letters.filter((letter) => !history.isGone(letter) && isMeant(letter, filter))
          found.push(...letters.slice(0, limit - found.length))
          if (open.hasMore && found.length < limit)
            logger.warn(
              `only the first ${String(open.letters.length)} letters of ${place.name} were searched${inAll(open)}${request.limit < maxLimit ? ': raise the limit' : ''}`,
            )
        })
      }
      return found
    },
    async plan(request = {}) {
      checkRequest(request)
      const { redriveId = crypto.randomUUID(), target } = request
      const groups: RedrivePlan['groups'][number][] = []
      const refused: RefusedLetter[] = []
      const cutOff: string[] = []
      const notes: string[] = []
      for (const place of meant(request)) {
        for (const change of [place.trace, place.cost])
          if (change !== undefined) notes.push(`${place.name}: ${change}`)
        await within(place, { filter: request, onlyLooks: true }, async (open, history) => {
          const selection = selectLetters(open, history, { request, redriveId })
          groups.push(...plannedGroups(selection.chosen, open, { history, target }))
          refused.push(...selection.refused)
          const typed = selection.chosen.filter(({ hasTypedHeaders }) => hasTypedHeaders === true).length
          if (typed > 0 && place.keepsHeaderTypes !== true && request.forPurge !== true)
            notes.push(`${place.name}: ${String(typed)} ${becomeText}`)
          const present = open.letters.filter((letter) => !history.isGone(letter))
          const ahead = request.forPurge === true ? 0 : countOvertaking(present, new Set(selection.chosen))
          if (ahead > 0) notes.push(`${place.name}: ${String(ahead)} ${wouldOvertake}`)
          const oldSince = clock.now() - 0.9 * (place.retentionMs ?? Number.POSITIVE_INFINITY)
          const old = selection.chosen.filter(({ deadSince }) => Number(deadSince) < oldSince).length
          if (old > 0) notes.push(`${place.name}: ${String(old)} ${nearRetention}`)
          if (request.redriveId !== undefined) {
            const begun = await countBegun(audit, { place: place.name, redriveId }, open.letters)
            if (begun > 0) notes.push(`${place.name}: ${String(begun)} ${isNotHere}`)
          }
          if (open.hasMore) {
            cutOff.push(place.name)
            notes.push(
              `${place.name}: there are more dead letters beyond the first ${String(open.letters.length)}${inAll(open)}`,
            )
          }
        })
      }
      return {
        redriveId,
        request,
        groups: groups.sort((one, other) => other.count - one.count),
        count: groups.reduce((sum, { count }) => sum + count, 0),
        refused: refused.slice(0, shownRefusals),
        refusedCount: refused.length,
        cutOff,
        notes,
      }
    },
    async execute({ redriveId, request, groups }, { approval, onProgress = () => undefined, ...given }) {
      const pace = resolvePace(given)
      const limiter = createRateLimiter(pace.ratePerSecond, clock)
      const { target } = request
      const reports: GroupReport[] = []
      for (const place of meant({ places: [...new Set(groups.map((group) => group.place))] })) {
        await changing(place, { request, approval }, async (open, history) => {
          const { chosen } = selectLetters(open, history, { request, redriveId })
          const approved = inOrder(groups.filter((group) => group.place === place.name)).map((group) => {
            const letters = approvedOf(chosen, group)
            return { groupId: group.groupId, letters, missing: group.count - letters.length }
          })
          const guard = (batch: readonly DeadLetter[]): void => {
            assertBatch(place, open, { letters: batch, approval, target })
          }
          const parts = { open, audit, history, approval, redriveId, target, clock }
          reports.push(...(await redriveGroups(approved, { ...parts, pace, limiter, guard, onProgress })))
        })
      }
      return { redriveId, groups: reports }
    },
    async purge({ redriveId, request, groups }, given) {
      checkShape(given, { approval: 'any?', onProgress: 'function?' })
      const { approval, onProgress } = given
      let purged = 0
      for (const place of meant({ places: [...new Set(groups.map((group) => group.place))] })) {
        await changing(place, { request, approval }, async (open, history) => {
          const { chosen } = selectLetters(open, history, { request, redriveId })
          const letters = groups.flatMap((group) => approvedOf(chosen, group))
          for (let start = 0; start < letters.length; start += maxBatch) {
            const batch = letters.slice(start, start + maxBatch)
            // Reclaim before the guard, since reclaiming may take long.
            await open.reclaim?.(batch)
            assertAllowed({ place, count: batch.length, leadsBack: false }, { approval, credentials, clock })
            const parts = { open, audit, history, approval, redriveId, clock }
            const results = await purgeBatch(batch, parts)
            purged += results.filter(({ result }) => result.kind !== 'kept').length
            onProgress?.(purged)
          }
        })
      }
      return purged
    },
  }
}

function inAll({ total }: OpenPlace): string {
  return total === undefined ? '' : ` (the broker reports ${String(total)})`
}

const nearRetention =
  'letters are near the retention of their queue or topic and may be deleted first: redrive them now, or raise MessageRetentionPeriod (SQS) or retention.ms (Kafka)'

const wouldOvertake =
  'dead letters would overtake earlier ones of their ordering key that this plan leaves out: include those to keep the order'

const becomeText =
  'letters have headers that are numbers, tables or bytes, which their copies carry as text: check that their receiver accepts that'

const isNotHere =
  'dead letters that this redrive had started are missing: they were moved, or will reappear when the visibility timeout or lock of the interrupted process expires'

/** Limits a group to its approved count, even if more dead letters have arrived since. */
function approvedOf(chosen: readonly DeadLetter[], { groupId, count }: PlannedGroup): readonly DeadLetter[] {
  return chosen.filter((letter) => groupIdOf(letter) === groupId).slice(0, count)
}

/** Puts `KEY_PARKED` groups last: their messages were parked only because an earlier one of their key was. */
function inOrder(groups: readonly PlannedGroup[]): readonly PlannedGroup[] {
  const isBehind = ({ failure }: PlannedGroup): boolean => failure.code === 'KEY_PARKED'
  return [...groups.filter((group) => !isBehind(group)), ...groups.filter(isBehind)]
}
