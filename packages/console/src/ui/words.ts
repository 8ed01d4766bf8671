/* How the console names the choices of a plan. A sentence and its control take their label from the same table. */
import type { ChoiceName, Words } from '@litebus/operations'
import { entriesOf } from '@litebus/operations/internal'
import { formatTime } from './format.ts'

/** The control of a choice. */
interface Control {
  /** The parameter of the URL that makes the choice, and its value. @defaultValue the name of the choice, and `on` */
  readonly parameter?: readonly [name: string, value: string]
  /** The heading of its row in a plan. */
  readonly subject: string
  readonly label: string
  /** The label that takes the choice back. A choice that changes the selection has none. */
  readonly undo?: string
}

export const controls: Readonly<Record<ChoiceName, Control>> = {
  again: { subject: 'If it has run before', label: 'Run again', undo: 'Leave out' },
  overtaken: { subject: 'If its key has a newer message', label: 'Run anyway', undo: 'Leave out' },
  noCleanup: { subject: 'Cleanup', label: 'Cancel without cleanup', undo: 'Let them clean up' },
  keepIfFailed: { subject: 'A dead letter', label: 'Keep it for a redrive', undo: 'Leave out' },
  delayed: { parameter: ['why', 'delayed'], subject: 'Delayed messages', label: 'Start early' },
  stepRetry: {
    parameter: ['activity', 'retry'],
    subject: 'Steps in a backoff',
    label: 'Select those that retry a step',
  },
  alone: { subject: 'Parents and children', label: 'Redrive alone', undo: 'Keep together' },
  moreRedrives: { subject: 'If it was redriven too often', label: 'Redrive anyway', undo: 'Leave out' },
  sendNothing: { parameter: ['send', ''], subject: 'Follow-ups', label: 'Send nothing' },
  toAll: {
    parameter: ['all', 'on'],
    subject: 'Receivers',
    label: 'Every subscriber',
    undo: 'Only a named one',
  },
  asTyped: { subject: 'Name of the service', label: 'Use it as typed', undo: 'Check it' },
}

/** A page has no options, so its sentences name none. */
export const consoleWords: Words = {
  choices: Object.fromEntries(
    entriesOf(controls).map(([name, { label }]) => [name, `choose “${label}”`]),
  ) as Words['choices'],
  options: {},
  time: formatTime,
}

const quotedOrTime = /"[^"]*"|\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{3})?Z/gu

/** The reason of a message with times as the pages write them. Quoted names stay as they are. */
export function withReadableTimes(sentence: string): string {
  return sentence.replaceAll(quotedOrTime, (match) =>
    match.startsWith('"') || Number.isNaN(Date.parse(match)) ? match : formatTime(new Date(match)),
  )
}
