import type { Clock } from '@litebus/core'
import type { RedriveAudit, RedriveRecord, RedriveStep } from '@litebus/core/adapter'
import type { DeadLetter } from './dead-letter.ts'
import { groupIdOf } from './groups.ts'
import type { History } from './history.ts'
import type { Approval } from './guard.ts'
import type { Aftermath, MoveResult, OpenPlace } from './place.ts'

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
    await write(
      'intended',
      fresh.map((letter) => ({ letter })),
    )
    const answers = await open.publish(fresh, { redriveId, ...(target === undefined ? {} : { target }) })
    fresh.forEach((letter, index) => results.set(letter, answers[index] ?? unanswered))
    await writeResults({ went: 'published', stayed: 'kept' }, fresh, { results, write })
  }
  const published = letters.filter((letter) => results.get(letter)?.kind !== 'kept')
  const settled = await open.settle(published)
  published.forEach((letter, index) => {
    const answer = settled[index] ?? unanswered
    if (answer.kind === 'kept') results.set(letter, answer)
  })
  // A dead letter that was published but not removed stays `published`: a resumed redrive only has to remove it.
  await writeResults({ went: 'settled', stayed: 'published' }, published, { results, write })
  return letters.map((letter) => ({ letter, result: results.get(letter) ?? unanswered }))
}

/** Deletes dead letters and records that in the audit. */
export async function purgeBatch(
  letters: readonly DeadLetter[],
  parts: BatchParts,
): Promise<readonly MovedLetter[]> {
  const write = auditWriter(parts, () => undefined)
  await write(
    'intended',
    letters.map((letter) => ({ letter })),
  )
  const answers = await parts.open.purge(letters)
  const results = new Map(letters.map((letter, index) => [letter, answers[index] ?? unanswered]))
  await writeResults({ went: 'settled', stayed: 'kept' }, letters, { results, write })
  return letters.map((letter, index) => ({ letter, result: answers[index] ?? unanswered }))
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

type WriteStep = (
  step: RedriveStep,
  lines: readonly { readonly letter: DeadLetter; readonly outcome?: string }[],
) => Promise<void>

async function writeResults(
  steps: { readonly went: RedriveStep; readonly stayed: RedriveStep },
  letters: readonly DeadLetter[],
  { results, write }: { readonly results: ReadonlyMap<DeadLetter, MoveResult>; readonly write: WriteStep },
): Promise<void> {
  const [went, stayed]: [
    { letter: DeadLetter; outcome?: string }[],
    { letter: DeadLetter; outcome: string }[],
  ] = [[], []]
  for (const letter of letters) {
    const result = results.get(letter) ?? unanswered
    if (result.kind === 'kept') stayed.push({ letter, outcome: result.failure.code })
    else went.push(result.kind === 'absorbed' ? { letter, outcome: 'ABSORBED' } : { letter })
  }
  if (went.length > 0) await write(steps.went, went)
  if (stayed.length > 0) await write(steps.stayed, stayed)
}

function auditWriter(
  { audit, approval, redriveId, clock, selected }: BatchParts,
  targetOf: (letter: DeadLetter) => string | undefined,
): WriteStep {
  return async (step, lines) => {
    const at = new Date(clock.now())
    const { approver, reason } = approval
    const records = lines.map(({ letter, outcome }): RedriveRecord => {
      const destination = targetOf(letter)
      const { letterId, messageId, place } = letter
      return {
        redriveId,
        at,
        approver,
        reason,
        place,
        letterId,
        messageId,
        groupId: groupIdOf(letter),
        step,
        ...(selected?.has(letterId) === false && { isRelative: true }),
        ...(destination === undefined ? {} : { target: destination }),
        ...(outcome === undefined ? {} : { outcome }),
      }
    })
    if (records.length > 0) await audit.append(records)
  }
}
