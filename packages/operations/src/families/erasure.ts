/* An erasure takes the children of a workflow along, and the copies of their results in parents. */
import type { Erasure, FamilyMember, StepRecord } from '@litebus/core/adapter'
import { isSelected } from '@litebus/core/internal'
import {
  endsWithParent,
  idsOf,
  isDead,
  isQueued,
  isWorkflow,
  type ChildEnd,
  type ChildEnds,
  type Family,
} from '@litebus/processing/internal'
import type { Context } from '../options.ts'
import { collect } from '../partitions/merge.ts'
import { openJobsOf, openWorkOf, partialWarning, warnOfOpenWork } from './erased-work.ts'
import { endNotes } from './fallout.ts'
import { askFamilies } from './family.ts'
import { noteOn } from '../notes/note.ts'
import { sentenceOf } from '../notes/describe.ts'

/** The results of erased children in one step. */
interface Copies {
  readonly parent: FamilyMember
  readonly count: number
  /** Absent if they have to stay. */
  readonly erase: (() => Promise<boolean>) | undefined
}

/** What an erasure means for the relatives of its selection. */
export interface ErasedFamilies {
  readonly children: ReadonlySet<string>
  readonly copies: readonly Copies[]
  readonly relatives: number
  readonly workflowsToCancel: readonly string[] | undefined
  readonly warnings: readonly string[]
}

const canRun = (member: FamilyMember): boolean => isQueued(member) || isDead(member)

/** Searches the trail of an erasure. A tenant has no trail, but always has whole families. */
export async function erasedFamilies(
  context: Context,
  erasure: Erasure,
  trail: ReadonlySet<string> = new Set(),
): Promise<ErasedFamilies> {
  const { tenant, orderingKey, correlationId, ids = [], followUps, cancelUnfinished = false } = erasure
  const isOfTenant = (member: FamilyMember): boolean => isSelected({ tenant }, member)
  const isErasable = (member: FamilyMember): boolean => cancelUnfinished || !isQueued(member)
  // A parent can outlast the row of its child.
  const named = (orderingKey ?? correlationId) === undefined ? ids : []
  const found = await askFamilies(context, async (family, own) => {
    const selected = (await family.read([...new Set([...trail, ...named])])).filter(
      (one) => isOfTenant(one) && (followUps || one.isErased || isSelected(erasure, one)),
    )
    const below = await family.descendants(selected, ({ parent }) => isWorkflow(parent) && isErasable(parent))
    const children = below.flatMap(idsOf)
    const all = new Set([...selected, ...(await family.read(children))])
    const erased = [...all].filter(isErasable)
    const isOther = (member: FamilyMember): boolean => !all.has(member)
    const ended = await family.descendants(erased.filter(canRun), endsWithParent)
    const waiting = (await family.above(erased.filter(canRun))).filter(
      ({ parent, step }) => step.endedAt === undefined && isQueued(parent),
    )
    const isOtherParent = (parent: FamilyMember): boolean => isOther(parent) && isOfTenant(parent)
    const sample = trail.size === 0 ? await openJobsOf(own, family, erasure) : undefined
    const open = await openWorkOf(family, sample?.jobs ?? [...all])
    return {
      children,
      ...open,
      more: [...(sample?.more ?? [])],
      ended: ended.filter((one) => isOther(one) || !isErasable(one)),
      parents: waiting.map(({ parent }) => parent).filter(isOther),
      copies: await copiesOf(own, family, new Set([...named, ...erased.flatMap(idsOf)]), isOtherParent),
    }
  })
  const [copies, members, more] = [
    collect(found, 'copies'),
    collect(found, 'members'),
    collect(found, 'more'),
  ]
  return {
    children: new Set(collect(found, 'children')),
    copies,
    relatives: collect(found, 'ended').length,
    workflowsToCancel:
      members.some(isQueued) || more.includes('unfinished') ? collect(found, 'toCancel') : undefined,
    warnings: [
      ...warnOfOpenWork(members, cancelUnfinished),
      ...endNotes(collect(found, 'ended'), collect(found, 'parents')),
      ...noteOn('parentsKeepErasedResult', copies.map(({ parent }) => parent).filter(canRun)),
    ]
      .map((one) => sentenceOf(one, context.words))
      .concat(more.length > 0 ? [partialWarning] : []),
  }
}

async function copiesOf(
  context: Context,
  family: Family,
  erased: ReadonlySet<string>,
  isOtherParent: (parent: FamilyMember) => boolean,
): Promise<Copies[]> {
  const copies: Copies[] = []
  for (const parent of (await family.parentsOf([...erased])).filter(isOtherParent)) {
    // Values are large, so they are read again for the change.
    const read = (): Promise<readonly StepRecord[]> => context.storage.inbox.steps.read(parent.id)
    const erase = async (name: string): Promise<boolean> => {
      const step = (await read()).find((one) => one.name === name)
      if (step?.value === undefined) return true
      const { value } = await without(context, step, erased)
      return family.store.replaceValue(parent.id, name, step.value, value)
    }
    for (const step of await read()) {
      const { count } = await without(context, step, erased)
      // Without the result, the next run of the parent could compensate a child that has succeeded.
      if (count > 0)
        copies.push({ parent, count, erase: canRun(parent) ? undefined : erase.bind(undefined, step.name) })
    }
  }
  return copies
}

/** The value of a step without the content of some children. If it cannot be decrypted, all of it has to go. */
async function without(
  { cipher }: Context,
  { value, children = [] }: StepRecord,
  erased: ReadonlySet<string>,
): Promise<{ readonly count: number; readonly value?: string }> {
  const indexes = children.flatMap((id, index) => (erased.has(id) ? index : []))
  if (value === undefined || indexes.length === 0) return { count: 0 }
  const text = await cipher.decryptText('step', value).catch(() => undefined)
  if (text === undefined) return { count: indexes.length }
  const stored = JSON.parse(text) as ChildEnds
  let count = 0
  for (const index of indexes) {
    const end = emptied(stored.ends[index])
    if (end === undefined) continue
    stored.ends[index] = end
    count += 1
  }
  return { count, value: await cipher.encryptTextLike('step', value, JSON.stringify(stored)) }
}

/** Undefined for an end without content. */
function emptied(end: ChildEnd | null | undefined): ChildEnd | undefined {
  if (end == null) return undefined
  if ('text' in end) return { state: 'noResult' }
  return end.failure?.text === undefined
    ? undefined
    : { ...end, failure: { ...end.failure, text: undefined } }
}
