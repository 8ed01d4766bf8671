/* What a plan has to say is data. `describe.ts` turns it into sentences, in the words of the tool that shows it. */
import type { FamilyMember, WorkCount } from '@litebus/core/adapter'
import { collect } from '../partitions/merge.ts'
import type { ofChanges } from './of-changes.ts'
import type { ofFamilies } from './of-families.ts'
import type { ofReruns } from './of-reruns.ts'
import type { ofSends } from './of-sends.ts'

/** Identifies the meaning of a note. Minor releases add values. */
export type NoteCode = keyof (typeof ofChanges & typeof ofFamilies & typeof ofReruns & typeof ofSends)

/** A consequence, omission or refusal of an action. `describeNote` puts it into words. */
export interface Note {
  /** What it says. */
  readonly code: NoteCode
  /** The number of messages or steps that it is about. */
  readonly count?: number
  /** Those messages, by contract. */
  readonly contracts?: readonly WorkCount[]
  /** Those steps, by name. */
  readonly steps?: readonly WorkCount[]
  /** The ids of up to 20 of those messages. */
  readonly sampleIds?: readonly string[]
  /** The names and times that its sentence needs. Times are in ISO 8601. */
  readonly values?: Readonly<Record<string, string | number>>
}

/** The most ids or names that a note lists. */
export const maxListed = 20

/** Counts equal names, in the order of their first occurrence. */
export function tally(names: readonly string[]): WorkCount[] {
  return [...Map.groupBy(names, (name) => name)].map(([name, { length: count }]) => ({ name, count }))
}

/** A note that is always made. */
export function note(code: NoteCode, values?: Note['values']): Note {
  return values === undefined ? { code } : { code, values }
}

/** A note with a number, unless that is 0. */
export function noteOnCount(code: NoteCode, count: number, values?: Note['values']): Note[] {
  return count > 0 ? [{ ...note(code, values), count }] : []
}

/** One note for each code, with the number of its occurrences. */
export function noteOnCodes(codes: readonly NoteCode[], values?: Note['values']): Note[] {
  return tally(codes).flatMap(({ name, count }) => noteOnCount(name as NoteCode, count, values))
}

/** A note that names messages, unless there are none. */
export function noteOnIds(code: NoteCode, ids: readonly string[], values?: Note['values']): Note[] {
  return noteOnCount(code, ids.length, values).map((one) => ({ ...one, sampleIds: ids.slice(0, maxListed) }))
}

/** A note that also counts its messages by contract. */
export function noteOn(
  code: NoteCode,
  given: readonly Pick<FamilyMember, 'id' | 'contractName'>[],
  values?: Note['values'],
): Note[] {
  const members = [...new Set(given)]
  const contracts = tally(members.map(({ contractName }) => contractName))
  return noteOnIds(code, collect(members, 'id'), values).map((one) => ({ ...one, contracts }))
}

/** A note that counts steps or signals by name, unless there are none. */
export function noteOnSteps(
  code: NoteCode,
  given: readonly { readonly name: string }[],
  values?: Note['values'],
): Note[] {
  const steps = tally(given.map(({ name }) => name))
  return noteOnCount(code, given.length, values).map((one) => ({ ...one, steps }))
}
