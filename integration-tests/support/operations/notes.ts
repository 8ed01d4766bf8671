/* Reads plans and results as an operator does. */
import { describeNote, type ActionPlan } from '@litebus/operations'

/** The notes and omissions of a plan or a result, in the words of the API. */
export function sentencesOf({ notes, omitted }: Pick<ActionPlan, 'notes' | 'omitted'>): string[] {
  return [...notes, ...omitted].map((note) => describeNote(note))
}

/** Those sentences, one on each line. */
export function textOf(plan: Pick<ActionPlan, 'notes' | 'omitted'>): string {
  return sentencesOf(plan).join('\n')
}

/** The number of parents and child jobs that change with the selected messages. */
export function relativesOf({ effects }: Pick<ActionPlan, 'effects'>): number {
  return Object.values(effects).reduce((sum, { relatives }) => sum + relatives, 0)
}
