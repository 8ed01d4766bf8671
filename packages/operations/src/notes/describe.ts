/*
 * Puts notes into words. A sentence has placeholders, which are replaced in one pass, so the names in a note stay as they are:
 *
 * - `{count}`, and `{name}` for one of its values.
 * - `{time:name}` for a value that is a time.
 * - `{option:name}` for the name of an option in parentheses, if the tool has one.
 * - `{choice:name}` for the instruction to make a choice. A plan offers exactly the choices that its notes name in this way.
 */
import type { WorkCount } from '@litebus/core/adapter'
import { maxListed, type Note, type NoteCode } from './note.ts'
import { ofChanges } from './of-changes.ts'
import { ofFamilies } from './of-families.ts'
import { ofReruns } from './of-reruns.ts'
import { ofSends } from './of-sends.ts'
import { apiWords, choices, optionIn, type Choice, type ChoiceName, type Words } from './words.ts'

interface Wording {
  /** Names what the note counts or lists. */
  readonly subject?: string
  /** Like `subject`, for a danger. If the note has no count, it is the whole sentence. */
  readonly warning?: string
  /** Why the counted messages stay as they are. */
  readonly omits?: string
  readonly text?: string
}

const wordings: Readonly<Record<NoteCode, Wording | string>> = {
  ...ofChanges,
  ...ofFamilies,
  ...ofReruns,
  ...ofSends,
}

const placeholder = /\{(?:(\w+):)?(\w+)\}/gu

function wordingOf({ code }: Note): Wording {
  const wording = wordings[code]
  return typeof wording === 'string' ? { text: wording } : wording
}

/** A note in parts, as for the row of a table. */
export interface NoteParts {
  /** What it counts or lists. */
  readonly subject: string | undefined
  /** The rest of its text. */
  readonly details: string
  /** Whether it names a danger. */
  readonly isWarning: boolean
  /** Set if the details begin in lower case, as the rest of a sentence. */
  readonly continuesSubject?: true
  /** Set if the subject ends with a count, and so is a sentence of its own. */
  readonly isCounted?: true
}

/** Puts a note into words, and keeps its subject apart. */
export function partsOfNote(note: Note, words: Words): NoteParts {
  const { count, values = {} } = note
  const fill = (sentence: string): string =>
    sentence.replaceAll(placeholder, (_, kind: string | undefined, name: string) => {
      if (kind === 'choice') return words.choices[name as ChoiceName]
      if (kind === 'option') return optionIn(words, name as keyof Words['options'])
      return kind === 'time' ? words.time(new Date(String(values[name]))) : String(values[name] ?? count)
    })
  const { warning, subject = warning, omits, text = '' } = wordingOf(note)
  const isWarning = warning !== undefined
  if (omits !== undefined)
    return {
      subject: count === undefined ? undefined : `${String(count)} left out`,
      details: fill(omits) + idsOf(note),
      isWarning,
      continuesSubject: true,
    }
  if (subject === undefined || (isWarning && count === undefined))
    return { subject: undefined, details: fill(subject ?? text), isWarning }
  // At the start of a cell, a bare count would read as the number of a list item.
  if ((note.steps ?? note.contracts ?? note.sampleIds) === undefined)
    return { subject: `${fill(subject)}: ${String(count)}`, details: fill(text), isWarning, isCounted: true }
  return { subject: fill(subject), details: `${listingOf(note)}. ${fill(text)}`.trimEnd(), isWarning }
}

/** Puts a note into words: by default into those of this API, which name its options. */
export function describeNote(note: Note, words: Words = apiWords): string {
  const text = sentenceOf(note, words)
  return wordingOf(note).warning === undefined
    ? text
    : `Warning: ${text.charAt(0).toLowerCase()}${text.slice(1)}`
}

/** Like `describeNote`, for a list in which every note is a warning. */
export function sentenceOf(note: Note, words: Words = apiWords): string {
  const { subject, details, isCounted } = partsOfNote(note, words)
  return subject === undefined ? details : `${subject}${isCounted ? '.' : ':'} ${details}`.trimEnd()
}

/** The choices that the sentences of some notes name. */
export function choicesOf(notes: readonly Note[]): Choice[] {
  const names = notes
    .flatMap((note) => [...Object.values(wordingOf(note)).join().matchAll(placeholder)])
    .flatMap(([, kind, name]) => (kind === 'choice' ? (name as ChoiceName) : []))
  return [...new Set(names)].map((name) => ({ name, fields: choices[name] }))
}

/** Lists names, each with its count. */
export function listed(counts: readonly WorkCount[]): string {
  const shown = counts.slice(0, maxListed).map(({ name, count }) => `${name} (${String(count)})`)
  return shown.join(', ') + andMore(counts.length)
}

function listingOf({ count = 0, contracts, steps, sampleIds = [] }: Note): string {
  if (steps !== undefined) return listed(steps.map((step) => ({ ...step, name: JSON.stringify(step.name) })))
  if (contracts === undefined) return sampleIds.join(' ') + andMore(count)
  return (
    listed(contracts) +
    (sampleIds[0] === undefined ? '' : `, ${count > 1 ? 'such as' : 'id'} ${sampleIds[0]}`)
  )
}

function idsOf({ count = 0, sampleIds }: Note): string {
  return sampleIds === undefined ? '' : ` Their ids: ${sampleIds.join(' ')}${andMore(count)}`
}

function andMore(count: number): string {
  return count > maxListed ? `, and ${String(count - maxListed)} more` : ''
}
