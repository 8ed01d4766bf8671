import type { Clock } from '@litebus/core'
import type { RedriveAudit, RedriveRecord, RedriveStep } from '@litebus/core/adapter'
import { definedOptions } from '@litebus/core/internal'
import type { DeadLetter } from './dead-letter.ts'
import { groupIdOf } from './groups.ts'
import type { History } from './history.ts'
import type { Approval } from './guard.ts'
import type { Aftermath, Move, MoveResult, OpenPlace } from './place.ts'

/** Dependencies for moving a batch. */
export interface BatchParts {
  readonly open: OpenPlace
  readonly audit: RedriveAudit
  readonly history: History
  readonly approval: Approval
  readonly redriveId: string
  readonly target?: string | undefined
  readonly clock: Clock
  /** The letter ids of the approved dead letters. Any other moves as a relative. @defaultValue all are approved */
  readonly selected?: ReadonlySet<string>
}

/**
 * The result for one dead letter: removed from its place, deduplicated by its receiver, or kept with a failure code.
 */
export interface MovedLetter {
  readonly letter: DeadLetter
  readonly result: MoveResult
}

/**
 * Publishes dead letters, waits for the confirms, then removes them from their place. Each step is audited before the
 * next, so a crashed redrive can be resumed; it republishes only dead letters that the audit cannot prove to be
 * published.
 */
export async function moveBatch(
  letters: readonly DeadLetter[],
  parts: BatchParts,
): Promise<readonly MovedLetter[]> {
  const { open, history, redriveId, target } = parts
  const write = auditWriter(parts, (letter) => open.targetOf(letter, target))
  const fresh = letters.filter((letter) => open.settlesOnPublish === true || !history.isPublished(letter))
  const results = new Map<DeadLetter, MoveResult>(letters.map((letter) => [letter, { kind: 'done' }]))
  if (fresh.length > 0) {
    await write('intended', fresh)
    const answers = await open.publish(fresh, definedOptions<Move>({ redriveId, target }))
    for (const { letter, result } of answered(fresh, answers)) results.set(letter, result)
    await writeResults(write, answered(fresh, answers), { went: 'published', stayed: 'kept' })
  }
  const published = letters.filter((letter) => results.get(letter)?.kind !== 'kept')
  for (const { letter, result } of answered(published, await open.settle(published)))
    if (result.kind === 'kept') results.set(letter, result)
  const moved = [...results].map(([letter, result]) => ({ letter, result }))
  // A dead letter that was published but not removed stays `published`: a resumed redrive only has to remove it.
  const ofPublished = moved.filter(({ letter }) => published.includes(letter))
  await writeResults(write, ofPublished, { went: 'settled', stayed: 'published' })
  return moved
}

/** Deletes dead letters and records that in the audit. */
export async function purgeBatch(
  letters: readonly DeadLetter[],
  parts: BatchParts,
): Promise<readonly MovedLetter[]> {
  const write = auditWriter(parts, () => undefined)
  await write('intended', letters)
  const purged = answered(letters, await parts.open.purge(letters))
  await writeResults(write, purged, { went: 'settled', stayed: 'kept' })
  return purged
}

const outcomeCodes = { completed: 'COMPLETED', failedAgain: 'FAILED_AGAIN' } as const

/** Records which of the moved messages of one place have completed or failed again. */
export async function auditOutcomes(
  letters: readonly DeadLetter[],
  states: readonly Aftermath[],
  { audit, redriveId }: BatchParts,
): Promise<void> {
  for (const [state, outcome] of Object.entries(outcomeCodes)) {
    const ended = letters.filter((_, index) => states[index] === state)
    if (ended[0] === undefined) continue
    const messageIds = ended.map(({ messageId }) => messageId)
    await audit.setOutcome({ redriveId, place: ended[0].place, messageIds }, outcome)
  }
}

const unanswered: MoveResult = { kind: 'kept', failure: { category: 'UNKNOWN', code: 'UNANSWERED' } }

function answered(letters: readonly DeadLetter[], answers: readonly MoveResult[]): MovedLetter[] {
  return letters.map((letter, index) => ({ letter, result: answers[index] ?? unanswered }))
}

/** Audits a step of some dead letters, each with its result if it has one. */
type WriteStep = (step: RedriveStep, lines: readonly (DeadLetter | MovedLetter)[]) => Promise<void>

async function writeResults(
  write: WriteStep,
  moved: readonly MovedLetter[],
  steps: Record<'went' | 'stayed', RedriveStep>,
): Promise<void> {
  const { went = [], stayed = [] } = Object.groupBy(moved, ({ result }) =>
    result.kind === 'kept' ? 'stayed' : 'went',
  )
  await write(steps.went, went)
  await write(steps.stayed, stayed)
}

function auditWriter(
  { audit, approval, redriveId, clock, selected }: BatchParts,
  targetOf: (letter: DeadLetter) => string | undefined,
): WriteStep {
  return async (step, lines) => {
    const at = new Date(clock.now())
    const { approver, reason } = approval
    const records = lines.map((line) => {
      const { letter, result } = 'letter' in line ? line : { letter: line }
      const { letterId, messageId, place } = letter
      return definedOptions<RedriveRecord>({
        redriveId,
        at,
        approver,
        reason,
        place,
        letterId,
        messageId,
        groupId: groupIdOf(letter),
        step,
        isRelative: selected?.has(letterId) === false || undefined,
        target: targetOf(letter),
        outcome:
          result?.kind === 'kept'
            ? result.failure.code
            : result?.kind === 'absorbed'
              ? 'ABSORBED'
              : undefined,
      })
    })
    if (records.length > 0) await audit.append(records)
  }
}
