import { ArgumentError } from '@litebus/core'
import { optional, resolveOptions, type OptionShape } from '@litebus/core/adapter'
import { isolateLogger } from '@litebus/core/internal'
import { approvedGroups, groupsToRedrive } from './approved.ts'
import {
  checkShape,
  listingDefaults,
  maxLimit,
  readRequest,
  requestDefaults,
  resolvePace,
} from './arguments.ts'
import { purgeBatch, type BatchParts } from './batch.ts'
import { leavesCancelled, openPlace, type Opening } from './cancelled.ts'
import type { DeadLetter, DeadLetterFilter } from './dead-letter.ts'
import { createRateLimiter, redriveGroups, type GroupReport } from './execute.ts'
import { matchesFilter, splitByGroup, summarize, type DeadLetterGroup } from './groups.ts'
import { assertAllowed, maxBatch, type Approval } from './guard.ts'
import { readHistory, type History } from './history.ts'
import { completeAudit, unfinishedRecords } from './interrupted.ts'
import { orderWarnings } from './order-warnings.ts'
import type { DeadLetterPlace, OpenPlace } from './place.ts'
import { plannedGroups, presentLetters, selectLetters, type RedrivePlan, type RefusedLetter } from './plan.ts'
import type { Redrive, RedriveOptions } from './redrive-types.ts'
import { countedNote } from './notes.ts'

const shape: OptionShape<RedriveOptions> = {
  places: 'list',
  audit: { members: ['append', 'setOutcome', 'read', 'countRedrives', 'forget'] },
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
    opening: Opening,
    work: (open: OpenPlace, history: History, passed: number) => Promise<T> | T,
  ): Promise<T> => {
    const { open, passed } = await openPlace(place, opening)
    try {
      return await work(open, await readHistory(audit, place.name, open.letters), passed)
    } finally {
      await open.close().catch((error: unknown) => {
        logger.warn('a place of dead letters could not be closed', {
          place: place.name,
          error: String(error),
        })
      })
    }
  }
  /** Opens each place of a plan to change the dead letters that are chosen there now. */
  const changing = async (
    { request, redriveId, groups }: RedrivePlan,
    approval: Approval,
    work: (place: DeadLetterPlace, chosen: readonly DeadLetter[], parts: BatchParts) => Promise<void>,
  ): Promise<void> => {
    for (const place of meant({ places: groups.map((group) => group.place) })) {
      // Check the guard first, so that an unauthorized call does not open the place and hold its dead letters.
      assertAllowed({ place, count: 0, leadsBack: false }, { approval, credentials, clock })
      await audit.forget(new Date(clock.now() - auditRetentionMs)).catch((error: unknown) => {
        logger.warn('old records of the redrive audit could not be deleted', { error: String(error) })
      })
      const opening = { filter: request, onlyLooks: false, passesCancelled: leavesCancelled(request) }
      await within(place, opening, async (open, history) => {
        // Settle records that were already removed: a log resumes after its settled prefix, so the next read is shorter.
        await open.settle(open.letters.filter((letter) => history.isGone(letter)))
        const { chosen } = await selectLetters(open, history, { request, redriveId })
        await work(place, chosen, { open, audit, history, approval, redriveId, clock })
      })
    }
  }

  return {
    async groups(given = {}) {
      const filter = readRequest(given, logger)
      const groups: DeadLetterGroup[] = []
      const cutOff: string[] = []
      const uncertain: string[] = []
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
          const letters = presentLetters(open, history).filter((letter) => matchesFilter(letter, filter))
          for (const [groupId, members] of splitByGroup(letters))
            groups.push(summarize(members, history.redrivesOfGroup(groupId)))
          if (open.hasMore) cutOff.push(place.name)
          if (open.isMoreUncertain === true) uncertain.push(place.name)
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
        ...(uncertain.length > 0 && { uncertain }),
        unread,
        notes,
        ...(totals.size === 0 ? {} : { totals: Object.fromEntries(totals) }),
      }
    },
    async list(given = {}) {
      const filter = readRequest(given, logger)
      const { limit = listingDefaults.limit } = filter
      // A broker cannot filter, so read more than the limit: matching dead letters may be behind others.
      const wide = { ...filter, limit: Math.max(limit, requestDefaults.limit) }
      const found: DeadLetter[] = []
      for (const place of meant(filter)) {
        if (found.length >= limit) break
        const request = place.canSearch === true ? { ...filter, limit: limit - found.length } : wide
        await within(place, { filter: request, onlyLooks: true }, (open, history) => {
          const letters = presentLetters(open, history).filter((letter) => matchesFilter(letter, filter))
          found.push(...letters.slice(0, limit - found.length))
          if (open.isMoreUncertain === true) logger.warn(`${place.name}: ${mayHideOthers}${inAll(open)}`)
          else if (open.hasMore && found.length < limit)
            logger.warn(
              `only the first ${String(open.letters.length)} letters of ${place.name} were searched${inAll(open)}${request.limit < maxLimit ? ': raise the limit' : ''}`,
            )
        })
      }
      return found
    },
    async plan(given = {}) {
      const request = readRequest(given, logger)
      const { redriveId = crypto.randomUUID(), target, maxCount = Infinity } = request
      let count = 0
      /** The plan has only those above 0. */
      const counts = {
        relatives: 0,
        omittedCount: 0,
        cancelledCount: 0,
        skippedCount: 0,
        revivedRelatives: 0,
        overtakingCount: 0,
      }
      const unmatched = new Set(request.messageIds)
      const groups: RedrivePlan['groups'][number][] = []
      const refused: RefusedLetter[] = []
      const cutOff: string[] = []
      const uncertain: string[] = []
      const notes: string[] = []
      for (const place of meant(request)) {
        const note = (...texts: (string | undefined)[]): void => {
          for (const text of texts) if (text !== undefined) notes.push(`${place.name}: ${text}`)
        }
        note(place.trace, place.cost)
        const opening = { filter: request, onlyLooks: true, passesCancelled: leavesCancelled(request) }
        await within(place, opening, async (open, history, passed) => {
          const selection = await selectLetters(open, history, { request, redriveId })
          const chosen = selection.chosen.slice(0, maxCount - count)
          count += chosen.length
          counts.omittedCount += selection.chosen.length - chosen.length
          groups.push(...plannedGroups(chosen, open, { history, target }))
          refused.push(...selection.refused)
          const family = await open.relatives?.describe(chosen, request)
          counts.relatives += family?.count ?? 0
          counts.revivedRelatives += family?.revived ?? 0
          const cancelled = passed + selection.cancelled
          counts.cancelledCount += cancelled
          counts.skippedCount += selection.skipped
          note(countedNote('cancelled', cancelled), countedNote('skipped', selection.skipped))
          for (const { messageId } of selection.matching) unmatched.delete(messageId)
          const typed = chosen.filter(({ hasTypedHeaders }) => hasTypedHeaders === true).length
          if (place.keepsHeaderTypes !== true && request.forPurge !== true)
            note(countedNote('typedHeaders', typed))
          const { overtaking, warnings } = orderWarnings(request.forPurge ? [] : chosen, place, open, history)
          counts.overtakingCount += overtaking
          note(countedNote('overtaking', overtaking), ...warnings)
          const oldSince = clock.now() - 0.9 * (place.retentionMs ?? Number.POSITIVE_INFINITY)
          const old = chosen.filter(({ deadSince }) => Number(deadSince) < oldSince).length
          note(countedNote('nearRetention', old))
          if (request.redriveId !== undefined) {
            const here = new Set(open.letters.map(({ letterId }) => letterId))
            const unfinished = await unfinishedRecords(audit, { place: place.name, redriveId })
            const begun = unfinished.filter(({ letterId }) => !here.has(letterId)).length
            note(countedNote('missing', begun))
          }
          if (open.hasMore) cutOff.push(place.name)
          if (open.isMoreUncertain === true) {
            uncertain.push(place.name)
            note(mayHideOthers + inAll(open))
          } else if (open.hasMore)
            note(`there are more dead letters beyond the first ${String(open.letters.length)}${inAll(open)}`)
        })
      }
      return {
        redriveId,
        request,
        groups: groups.sort((one, other) => other.count - one.count),
        count,
        ...Object.fromEntries(Object.entries(counts).filter(([, one]) => one > 0)),
        ...(unmatched.size === 0 ? {} : { unmatchedIds: [...unmatched] }),
        refused: refused.slice(0, shownRefusals),
        refusedCount: refused.length,
        refusedCounts: Object.fromEntries(
          [...Map.groupBy(refused, ({ code }) => code)].map(([code, { length }]) => [code, length]),
        ),
        cutOff,
        ...(uncertain.length > 0 && { uncertain }),
        notes,
      }
    },
    async execute(plan, { approval, signal, onProgress = () => undefined, ...given }) {
      const { redriveId, request } = plan
      const pace = resolvePace(given)
      const limiter = createRateLimiter(pace.ratePerSecond, clock)
      const { target } = request
      const reports: GroupReport[] = []
      let hasWarned = false
      const onUnaudited = (error: unknown): void => {
        if (!hasWarned)
          logger.warn('outcomes could not be added to the redrive audit', { error: String(error) })
        hasWarned = true
      }
      for (const place of request.redriveId === undefined ? [] : meant(request)) {
        const unfinished = await unfinishedRecords(audit, { place: place.name, redriveId })
        if (unfinished.length === 0) continue
        await within(place, { filter: request, onlyLooks: true }, (open) =>
          completeAudit(unfinished, { open, audit, clock }),
        )
      }
      await changing(plan, approval, async (place, chosen, shared) => {
        const { open } = shared
        const guard = (batch: readonly DeadLetter[]): void => {
          const leadsBack = batch.some((letter) => open.isItself(open.targetOf(letter, target) ?? ''))
          assertAllowed({ place, count: batch.length, leadsBack }, { approval, credentials, clock })
        }
        const parts = { ...shared, target, signal, onUnaudited, request, pace, limiter, guard, onProgress }
        reports.push(...(await redriveGroups(groupsToRedrive(plan, place, chosen), parts)))
      })
      return { redriveId, groups: reports }
    },
    async purge(plan, given) {
      checkShape(given, { approval: 'any?', onProgress: 'function?' })
      const { approval, onProgress } = given
      let purged = 0
      await changing(plan, approval, async (place, chosen, parts) => {
        const letters = approvedGroups(plan, place, chosen).flatMap((group) => group.letters)
        for (let start = 0; start < letters.length; start += maxBatch) {
          const batch = letters.slice(start, start + maxBatch)
          // Reclaim before the guard, since reclaiming may take long.
          await parts.open.reclaim?.(batch)
          assertAllowed({ place, count: batch.length, leadsBack: false }, { approval, credentials, clock })
          purged += (await purgeBatch(batch, parts)).filter(({ result }) => result.kind !== 'kept').length
          onProgress?.(purged)
        }
      })
      return purged
    },
  }
}

function inAll({ total }: OpenPlace): string {
  return total === undefined ? '' : ` (the broker reports ${String(total)})`
}

const mayHideOthers =
  'it may have others behind those that were read, since it shows one dead letter of each ordering key at a time'
