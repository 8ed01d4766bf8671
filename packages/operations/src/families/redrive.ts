import type { FamilyMember } from '@litebus/core/adapter'
import {
  isDead,
  isQueued,
  portionsOf,
  refusalsOf,
  reopenedParents,
  revivalOf,
  type Family,
} from '@litebus/processing/internal'
import type { DeadLetter, DeadLetterPlace, Relatives } from '@litebus/redrive'
import { itemsOf } from '../inbox-reads.ts'
import type { Context } from '../options.ts'
import { collect } from '../partitions/merge.ts'
import { sumOf } from '../sum.ts'
import { falloutOf } from './fallout.ts'
import { askFamilies } from './family.ts'
import { noteOnDenial } from './denial.ts'
import { noteOn, noteOnCount, type Note } from '../notes/note.ts'
import { noteOnRefusal, revivalNotes } from './revival.ts'
import { inEachStore } from '../partitions/each-store.ts'
import { describeNote } from '../notes/describe.ts'

/** What the places of one plan have to say. `@litebus/redrive` passes on only sentences. */
export interface Findings {
  readonly notes: Note[]
  /** Why a dead letter may run only alone, by its id. */
  readonly refusals: Map<string, Note>
  /** The ids of the parents and child jobs that a plan takes along. */
  readonly relatives: string[]
}

/** The parents, children and steps of the dead letters in the place of the inbox. */
export function relativesIn(context: Context, place: DeadLetterPlace, findings: Findings): Relatives {
  let denial: readonly Note[] = []
  const ask = <T>(question: (family: Family) => Promise<T>): Promise<T[]> =>
    askFamilies(context, question).catch((error: unknown) => {
      denial = noteOnDenial(context, error)
      return []
    })
  const revive = async (letters: readonly DeadLetter[], isAlone: boolean) => {
    const ids = new Set(idsOf(letters))
    const found = await ask(async (family) => ({
      ...(await revivalOf(family, [...ids], isAlone)),
      store: family.store,
    }))
    const members = collect(found, 'members')
    return { found, members, relatives: members.filter(({ id }) => !ids.has(id)) }
  }
  /** The finished steps of each job before its redrive. */
  const finished = new Map<string, number>()
  const finalFailures = async (letters: readonly DeadLetter[]): Promise<ReadonlySet<string>> => {
    const messages = collect(await itemsOf(context, 'inbox', idsOf(letters)), 'message')
    return new Set(messages.flatMap(({ id, step }) => (step?.activity === 'failedFinally' ? id : [])))
  }
  return {
    finalFailures,
    async refusals(letters) {
      for (const [id, refusal] of (await ask((family) => refusalsOf(family, idsOf(letters)))).flat())
        findings.refusals.set(id, noteOnRefusal(refusal))
      return new Map(
        [...findings.refusals].map(([id, refusal]) => [id, describeNote(refusal, context.words)]),
      )
    },
    async describe(letters, { forPurge = false, alone = false }) {
      if (forPurge) return purgeOf(context, letters, findings)
      const { found, members, relatives } = await revive(letters, alone)
      const final = await finalFailures(letters)
      for (const { id } of relatives) findings.relatives.push(id)
      findings.notes.push(
        ...revivalNotes({ members, links: collect(found, 'links') }, relatives),
        ...noteOn(
          'workflowsFailAgain',
          members.filter(({ id }) => final.has(id)),
        ),
        ...denial,
        ...(await overtakenCopyNotes(context, letters)),
      )
      return {
        count: relatives.length + found.flatMap(({ links }) => reopenedParents(links)).length,
        revived: relatives.length,
      }
    },
    async along(letters, { alone = false }, move) {
      const { found, members, relatives } = await revive(letters, alone)
      for (const member of members) finished.set(member.id, finishedSteps(member))
      const all = [...letters]
      for (const messageIds of portionsOf(relatives.map(({ id }) => id)))
        all.push(...(await place.open(messageIds.length, { filter: { messageIds } })).letters)
      const ranks = new Map(members.map(({ id }, index) => [id, index]))
      const rankOf = ({ messageId }: DeadLetter): number => ranks.get(messageId) ?? 0
      await move(all.sort((a, b) => rankOf(a) - rankOf(b)))
      for (const { store, links } of found)
        for (const id of reopenedParents(links)) await store.reopenChildren(id)
    },
    async advanced(letters, isLastLook) {
      const ids = new Set<string>()
      await ask(async (family) => {
        for (const job of (await family.read(idsOf(letters))).filter(isQueued)) {
          const below = await family.descendants([job], ({ step }) => step.endedAt === undefined)
          const open = [job, ...below].filter((one) => isQueued(one) || (isDead(one) && finished.has(one.id)))
          const hasNewStep = finishedSteps(job) > (finished.get(job.id) ?? Infinity)
          const hasNewResult = below.some(({ id, state }) => state === 'succeeded' && finished.has(id))
          // A job that is still busy may fail in its next step, so it gets the whole time of the stage.
          if (
            !open.some(isFailing) &&
            (open.every(isSuspended) || (isLastLook && (hasNewStep || hasNewResult)))
          )
            ids.add(job.id)
        }
      })
      return ids
    },
  }
}

async function purgeOf(
  context: Context,
  letters: readonly DeadLetter[],
  findings: Findings,
): ReturnType<Relatives['describe']> {
  const changes = portionsOf(idsOf(letters)).map(
    (ids) => ({ action: 'purge', axis: 'inbox', filter: { ids } }) as const,
  )
  const { descendants, notes } = await falloutOf(context, changes)
  findings.notes.push(...notes)
  return { count: new Set([...descendants.values()].flat()).size }
}

function idsOf(letters: readonly DeadLetter[]): string[] {
  return letters.map(({ messageId }) => messageId)
}

function finishedSteps({ steps }: FamilyMember): number {
  return steps.filter(({ endedAt, hasFailures }) => endedAt !== undefined && hasFailures !== true).length
}

function isFailing(member: FamilyMember): boolean {
  return (
    isDead(member) ||
    member.steps.some(({ dueAt, failureCode }) => dueAt !== undefined && failureCode !== undefined)
  )
}

/** Whether a job has run up to a sleep, a signal or its children. */
function isSuspended({ state, steps }: FamilyMember): boolean {
  return (
    state === 'delayed' &&
    steps.some(({ kind, endedAt }) => (kind === 'sleep' || kind === 'children') && endedAt === undefined)
  )
}

/** The warning of a redrive plan that has copies of a rerun whose ordering keys have moved on. */
async function overtakenCopyNotes(context: Context, letters: readonly DeadLetter[]): Promise<Note[]> {
  const ids = letters.filter(({ orderingKey }) => orderingKey !== undefined).map(({ messageId }) => messageId)
  if (ids.length === 0) return []
  const counts = await inEachStore(context, ({ store }) => store.reruns.countOvertakenCopies(ids))
  return noteOnCount('overtakenCopies', sumOf(counts))
}
