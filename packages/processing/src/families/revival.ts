/* Which relatives a redrive takes along, so that the order in which an operator selects them does not matter. */
import type { FamilyMember } from '@litebus/core/adapter'
import { isDead, isQueued, isWorkflow, type Family, type Link } from './family.ts'
import { isFinalFailure } from './later-steps.ts'

/** The messages of a redrive in one store. */
export interface Revival {
  /** The selected dead letters and their relatives, children before their parents. */
  readonly members: readonly FamilyMember[]
  /** From those to their parents. */
  readonly links: readonly Link[]
}

/** Whether a parent has not acted on the outcome of a step. A resumable handler does not record that. */
export function isUndecided({ parent, step }: Link): boolean {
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

/** The first failed child ends a `Promise.all`, so the steps of its failed siblings may have no end. */
function hasFailedByChild(parent: FamilyMember): boolean {
  return (
    parent.state === 'failed' &&
    isWorkflow(parent) &&
    parent.steps.some(
      ({ children, endedAt, hasFailures }) =>
        children !== undefined && endedAt !== undefined && hasFailures === true,
    )
  )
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
    const failed = above.filter((link) => hasFailedByChild(link.parent) && isUndecided(link))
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

/** Why a dead letter may not run: `link` leads to an ancestor that may have compensated its failure. */
export type Refusal = { readonly link: Link } & (
  { readonly cause: 'ranLaterSteps' | 'isCancelled' } | { readonly cause: 'gaveResult'; readonly above: Link }
)

/** The dead letters that may not run. */
export async function refusalsOf(family: Family, ids: readonly string[]): Promise<[id: string, Refusal][]> {
  const links = new Map<FamilyMember, Link>()
  const selected = await family.read(ids)
  for (let level = selected; level.length > 0;) {
    const above = await family.above(level)
    for (const link of above) links.set(link.child, link)
    level = above.map(({ parent }) => parent).filter((parent) => !isQueued(parent) && !links.has(parent))
  }
  return selected.flatMap((member): [string, Refusal][] => {
    const chain = new Set([links.get(member)])
    for (const link of chain) {
      const above = link && links.get(link.parent)
      const refusal = link && refusalFor(link, above)
      if (refusal !== undefined) return [[member.id, refusal]]
      chain.add(above)
    }
    return []
  })
}

/** `above` leads from the parent to its own parent. */
function refusalFor(link: Link, above: Link | undefined): Refusal | undefined {
  const { parent, step } = link
  if (!isWorkflow(parent)) return undefined
  if (isFinalFailure(step, true)) return { link, cause: 'ranLaterSteps' }
  if (parent.state === 'cancelled') return { link, cause: 'isCancelled' }
  return parent.state === 'succeeded' && above !== undefined
    ? { link, cause: 'gaveResult', above }
    : undefined
}
