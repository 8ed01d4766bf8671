/* Which relatives a redrive takes along, so that the order in which an operator selects them does not matter. */
import type { FamilyMember } from '@litebus/core/adapter'
import { isDead, isQueued, isWorkflow, type Family, type Link } from './family.ts'
import { hasFailed, isFinalFailure, laterSteps } from './later-steps.ts'
import { noteOn, noteOnSteps } from './notes.ts'

/** The messages of a redrive in one store. */
export interface Revival {
  /** The selected dead letters and their relatives, children before their parents. */
  readonly members: readonly FamilyMember[]
  /** From those to their parents. */
  readonly links: readonly Link[]
}

/** Whether a parent has not acted on the outcome of a step. A resumable handler does not record that. */
function isUndecided({ parent, step }: Link): boolean {
  return step.endedAt === undefined || (step.hasFailures === true && isWorkflow(parent))
}

/** Whether the redrive of a parent takes a child along. */
export function returnsWithParent(link: Link): boolean {
  const { parent, child } = link
  return (
    isUndecided(link) &&
    (child.state === 'setAside' ||
      (child.state === 'failed' && parent.state === 'failed' && isWorkflow(parent)))
  )
}

/** The parents that have seen a failure, and are between two runs. They have to be told to read their children again. */
export function reopenedParents(links: readonly Link[]): string[] {
  const stale = links.filter(
    (link) => isQueued(link.parent) && link.step.endedAt !== undefined && isUndecided(link),
  )
  return [...new Set(stale.map(({ parent }) => parent.id))]
}

/** Adds the relatives to some dead letters. A failed workflow returns with the last of its dead children. */
export async function revivalOf(family: Family, ids: readonly string[], isAlone: boolean): Promise<Revival> {
  const selected = (await family.read(ids)).filter(isDead)
  const members = new Set([
    ...selected,
    ...(isAlone ? [] : await family.descendants(selected, returnsWithParent)),
  ])
  let links: Link[] = []
  for (let level = [...members]; level.length > 0;) {
    const above = await family.above(level)
    links = [...links, ...above]
    level = []
    const failed = above.filter(
      (link) => link.parent.state === 'failed' && link.step.endedAt !== undefined && isUndecided(link),
    )
    for (const parent of new Set(isAlone ? [] : failed.map((link) => link.parent))) {
      const isReady = (await family.below([parent]))
        .filter(returnsWithParent)
        .every(({ child }) => members.has(child))
      if (isReady && members.size < members.add(parent).size) level.push(parent)
    }
  }
  const below = Map.groupBy(links, ({ parent }) => parent)
  const ordered: FamilyMember[] = []
  const visit = (member: FamilyMember): void => {
    if (!members.delete(member)) return
    for (const { child } of below.get(member) ?? []) visit(child)
    ordered.push(member)
  }
  for (const member of members) visit(member)
  return { members: ordered, links }
}

/** Why dead letters may not run: an ancestor may have compensated their failure. */
export async function refusalsOf(
  family: Family,
  ids: readonly string[],
): Promise<[id: string, reason: string][]> {
  const links = new Map<FamilyMember, Link>()
  const selected = await family.read(ids)
  for (let level = selected; level.length > 0;) {
    const above = await family.above(level)
    for (const link of above) links.set(link.child, link)
    level = above.map(({ parent }) => parent).filter((parent) => !isQueued(parent) && !links.has(parent))
  }
  return selected.flatMap((member): [string, string][] => {
    const chain = new Set([links.get(member)])
    for (const link of chain) {
      const above = link && links.get(link.parent)
      const refusal = link && refusalFor(link, above)
      if (refusal !== undefined) return [[member.id, `${refusal}, or redrive the child alone (--alone)`]]
      chain.add(above)
    }
    return []
  })
}

/** `above` leads from the parent to its own parent. */
function refusalFor({ parent, step }: Link, above: Link | undefined): string | undefined {
  if (!isWorkflow(parent)) return undefined
  const rerun = `Rerun the parent from the step ${JSON.stringify(step.name)}`
  if (isFinalFailure(step, true)) {
    const [later = ''] = noteOnSteps('Steps since then', laterSteps(parent.steps, step))
    return `its parent ${parent.id} has run further steps after the failure, and may have compensated it. ${later} ${rerun}`
  }
  if (parent.state === 'cancelled') return `its parent ${parent.id} is cancelled for good. Send a new job`
  if (parent.state !== 'succeeded' || above === undefined) return undefined
  return `its parent ${parent.id} has given its result to ${above.parent.id}, which may have compensated the failure. ${rerun}`
}

/** What the plan of a redrive says about families and steps. */
export function revivalNotes({ members, links }: Revival, relatives: readonly FamilyMember[]): string[] {
  const revived = new Set(members)
  const others = links.filter(({ parent }) => !revived.has(parent))
  const parents = (some: readonly Link[]): FamilyMember[] => some.map(({ parent }) => parent)
  const isListening = (link: Link): boolean =>
    isUndecided(link) && (isQueued(link.parent) || isDead(link.parent))
  const failures = members.flatMap((member) =>
    member.steps
      .map((step) => ({
        ...step,
        isOfWorkflow: isWorkflow(member),
        isFinal: isFinalFailure(step, isWorkflow(member)),
      }))
      .filter((step) => hasFailed(step) || step.isFinal)
      .map((step) => ({ ...step, later: laterSteps(member.steps, step) })),
  )
  const final = failures.filter(({ isFinal }) => isFinal)
  return [
    ...noteOn(
      'Warning: cancelled messages that run again',
      members.filter(({ state }) => state === 'setAside'),
      'They continue as if they had never been cancelled.',
    ),
    ...noteOn(
      'Warning: workflows that have failed after their cancellation',
      members.filter(({ state, hasCancellation }) => state === 'failed' && hasCancellation === true),
      'They stay cancelled, but a failed step with mustFinish, such as a charge, can still have its effect.',
    ),
    ...noteOn('Parents and child jobs that are redriven too', relatives),
    ...noteOn(
      'Parents that continue with the new outcome',
      parents(others.filter(isListening)).filter(isQueued),
    ),
    ...noteOn('Parents that stay dead letters', parents(others).filter(isDead), 'Redrive them to continue.'),
    ...noteOn(
      'Parents that have gone on without their child',
      parents(links.filter((link) => !isListening(link))),
      'They may have compensated it.',
    ),
    ...noteOnSteps(
      'Failed steps that get new attempts',
      failures.filter(({ hasFailures }) => hasFailures === true),
    ),
    ...noteOnSteps(
      'Failed steps that stay failed',
      final,
      'A later step may have undone an earlier one, so choose the step from which to rerun such a workflow (rerun --from-step), as "Redrive a failed workflow" of the manual explains.',
    ),
    ...noteOnSteps(
      'Steps that began after those failures, and may have compensated them',
      final.flatMap(({ later }) => later),
    ),
    ...noteOnSteps(
      'Steps of resumable handlers that began after a failure',
      failures.flatMap(({ isOfWorkflow, later }) => (isOfWorkflow ? [] : later)),
      'The failed step can run again even if these later steps have compensated it.',
    ),
  ]
}
