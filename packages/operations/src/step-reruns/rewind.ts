/* Decides what a rerun from a step changes in one workflow. */
import type { FamilyMember, RepeatedStep, Rewind, StepOutline } from '@litebus/core/adapter'
import { isAbortedStep } from '@litebus/core/internal'
import {
  endsWithParent,
  hasFailed,
  isDead,
  isFinalFailure,
  isWorkflow,
  laterSteps,
  returnsWithParent,
  type Family,
} from '@litebus/processing/internal'
import type { PlannedStep, StepRerunRequest } from './types.ts'

/** A selected workflow. */
export interface Target extends Pick<Rewind, 'id' | 'source'> {
  readonly first: StepOutline
}

/** The plan for one workflow. */
export interface PlannedRewind {
  readonly rewind: Rewind
  readonly steps: readonly Omit<PlannedStep, 'count'>[]
  readonly revived: readonly FamilyMember[]
  readonly cancelled: readonly FamilyMember[]
  /** The steps of the plan that had finished after a failure. */
  readonly compensations: readonly StepOutline[]
  /** The stored steps that are deleted, so that they run again. */
  readonly removed: readonly StepOutline[]
  /** The steps that an earlier rerun has deleted, that have not run since, and that get a new `stepId`. */
  readonly renewedAgain: readonly RepeatedStep[]
  /** The descendants that a plain redrive would revive. */
  readonly returning: readonly FamilyMember[]
  /** Whether a step that stays has lost the result of a child, so that the function could take another branch. */
  readonly lacksResults: boolean
  /** Whether a wait that stays could now end before a repeated step that it has outlasted. */
  readonly keepsDeadline: boolean
  /** The later waits that have timed out, and start again. */
  readonly timedOutWaits: readonly StepOutline[]
}

/** Plans the rerun of one workflow. */
export async function planRewind(
  family: Family,
  target: Target,
  request: StepRerunRequest,
  rerunId: string,
): Promise<PlannedRewind> {
  const { id, source, first } = target
  const { keepSteps = [], alone = false, sends = [] } = request
  const children = Map.groupBy(await family.below([source]), ({ step }) => step)
  const fateOf = (step: StepOutline): PlannedStep['fate'] => {
    if (alone ? step !== first : keepSteps.includes(step.name)) return 'stays'
    const contract = children.get(step)?.[0]?.child.contractName ?? ''
    if (!step.children?.length || sends.includes(contract)) return 'repeats'
    return step === first ? 'rereads' : 'undecided'
  }
  const fates = new Map(dependentSteps(target).map((step) => [step, fateOf(step)]))
  const removed = new Set([...fates.keys()].filter((step) => fates.get(step) === 'repeats'))
  // A dead letter is redriven, which reopens its other failures too.
  for (const step of isDead(source) ? source.steps : [])
    if (step.hasFailures === true && !isAbortedStep(step) && !removed.has(step))
      fates.set(step, step.children ? 'rereads' : 'repeats')
  const cancelled = await family.descendants(
    [source],
    (link) => endsWithParent(link) && (link.parent !== source || removed.has(link.step)),
  )
  const revived = await family.descendants([source], (link) => {
    if (link.parent !== source) return returnsWithParent(link)
    if (removed.has(link.step)) return false
    return link.step === first ? isDead(link.child) : isDead(source) && returnsWithParent(link)
  })
  const failure = source.steps.find((step) => hasFailed(step) || isFinalFailure(step, isWorkflow(source)))
  const lacksResults = (step: StepOutline): boolean =>
    step.children !== undefined &&
    !isAbortedStep(step) &&
    (!step.hasValue || (children.get(step) ?? []).some(({ child }) => child.isErased))
  return {
    rewind: {
      id,
      source,
      // The selection has already decided on a workflow that has a copy.
      rerun: { rerunId, asNew: false, again: source.id !== id || request.again === true, sends },
      removed: [...removed].map(({ name }) => name),
      reopened: removed.has(first) || first.endedAt === undefined ? undefined : first.name,
      usedSignals: [...removed]
        .filter(({ name }) => isRenewed(request, name))
        .flatMap(({ received }) => received ?? []),
      repeated: repeatedSteps(source, new Set([first, ...removed]), request, rerunId),
      revived: revived.map((one) => one.id),
      cancelled: cancelled.map((one) => one.id),
    },
    steps: [...fates].map(([{ name, kind, signals }, fate]) => ({
      name,
      kind: signals ? 'signal' : (kind as PlannedStep['kind']),
      fate,
    })),
    revived,
    cancelled,
    compensations: (failure ? laterSteps(source.steps, failure) : []).filter(
      (step) => fates.has(step) && step.endedAt !== undefined,
    ),
    removed: [...removed],
    renewedAgain: deletedBefore(source).filter(({ name }) => isRenewed(request, name)),
    returning: await family.descendants([source], returnsWithParent),
    lacksResults: source.steps.some((step) => !removed.has(step) && lacksResults(step)),
    keepsDeadline: [...fates].some(
      ([wait, fate]) =>
        fate === 'stays' &&
        [...removed].some(
          (step) =>
            (step.endedAt ?? Infinity) >= wait.startedAt &&
            hasOutlasted(wait, step) &&
            !laterSteps(source.steps, step).includes(wait),
        ),
    ),
    timedOutWaits: [...removed].filter(
      (step) =>
        step !== first &&
        step.signals !== undefined &&
        step.endedAt !== undefined &&
        step.received === undefined,
    ),
  }
}

/**
 * A selection can have a workflow and its descendants. One that an ancestor replaces is dropped. One that an ancestor would revive
 * goes first, with its own plan.
 */
export function reconciled<T extends PlannedRewind>(all: readonly T[]): T[] {
  const cancelled = new Set(all.flatMap(({ rewind }) => rewind.cancelled))
  const plans = new Map(all.flatMap((one) => (cancelled.has(one.rewind.id) ? [] : [[one.rewind.id, one]])))
  const revivals = Map.groupBy(
    all.flatMap(({ rewind }) => rewind.revived),
    (id) => id,
  )
  const depthOf = ({ rewind }: T): number => revivals.get(rewind.id)?.length ?? 0
  return [...plans.values()]
    .sort((a, b) => depthOf(b) - depthOf(a))
    .map((one) => {
      const below = one.revived.flatMap(({ id }) => plans.get(id) ?? [])
      const theirs = new Set(
        below.flatMap(({ rewind, returning }) => [rewind, ...returning]).map(({ id }) => id),
      )
      const revived = one.revived.filter(({ id }) => !theirs.has(id))
      return { ...one, revived, rewind: { ...one.rewind, revived: revived.map(({ id }) => id) } }
    })
}

/** A sleep that has outlasted the step starts again too. Otherwise a deadline that has passed since would win their race. */
function dependentSteps({ source: { steps }, first }: Target): StepOutline[] {
  const later = new Set(laterSteps(steps, first))
  return [first, ...steps.filter((step) => step !== first && (later.has(step) || hasOutlasted(step, first)))]
}

/** Whether a sleep or timeout was still to come when another step got its outcome. */
function hasOutlasted({ kind, endedAt, position, received }: StepOutline, other: StepOutline): boolean {
  if (kind !== 'sleep' || received !== undefined) return false
  return (
    (other.endedAt !== undefined || hasFailed(other)) && (endedAt === undefined || position > other.position)
  )
}

/** The steps that earlier reruns have repeated. */
export function repeatedBefore({ steps }: FamilyMember): readonly RepeatedStep[] {
  return steps.find(({ kind }) => kind === 'correction')?.rewind ?? []
}

/** The steps that earlier reruns have deleted, and that have not run since. */
function deletedBefore(source: FamilyMember): readonly RepeatedStep[] {
  const stored = new Set(source.steps.map(({ name }) => name))
  return repeatedBefore(source).filter(({ name }) => !stored.has(name))
}

/** Whether a repeated step gets a new `stepId`, or a new signal. */
export function isRenewed({ renew = [] }: StepRerunRequest, name: string): boolean {
  return renew.includes(name)
}

function repeatedSteps(
  source: FamilyMember,
  steps: Iterable<StepOutline>,
  request: StepRerunRequest,
  rerunId: string,
): RepeatedStep[] {
  const before = repeatedBefore(source)
  const all = new Map(before.map((step) => [step.name, step]))
  const repeat = (name: string, hasFinished: boolean): void => {
    const former = all.get(name)
    all.set(name, {
      name,
      rerunId,
      sends: hasFinished || former?.sends !== undefined ? (request.sends ?? []) : undefined,
      renewedBy: isRenewed(request, name) ? rerunId : former?.renewedBy,
    })
  }
  // The latest choice also applies to the steps that an earlier rerun has deleted, and that have not run since.
  for (const { name } of deletedBefore(source)) repeat(name, false)
  for (const { name, kind, endedAt } of steps) repeat(name, kind === 'step' && endedAt !== undefined)
  // The unfinished copy of a whole rerun keeps its choice, since its original has finished the steps that it lacks.
  const overridesCopy = source.state === 'succeeded' || before[0]?.overridesCopy
  return [...all.values()].map((step) => ({ ...step, overridesCopy }))
}
