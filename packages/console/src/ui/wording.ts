/* The sentences of the operations API are written for programs and the CLI. Quoted names in them stay as they are. */
import { formatTime } from './format.ts'

/** What an operator does in the console in place of passing an option, by the flag of that option. */
const controls: Readonly<Record<string, string>> = {
  again: 'choose “Run” for those that have run before',
  overtaken: 'choose “Run” for those with a newer message',
  all: 'choose “Every subscriber”',
  'as-typed': 'choose “Use it as typed”',
  'no-cleanup': 'choose “Cancel without cleanup”',
  'keep-if-failed': 'choose “Keep it for a redrive”',
  'why step-retry': 'begin at the list “Retrying a step”',
  'why delayed': 'choose “Start early”',
}

const quotedOrFlag =
  /"[^"]*"|(\b(?:pass|add) [\w:' ]{1,40}| with sends)? \((?:rerun )?--((?:why )?[a-z-]+)[^()]*\)/gu
const quotedOrTime = /"[^"]*"|\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{3})?Z/gu

/** A sentence with the controls of the console in place of CLI flags, and with readable times. */
export function reworded(sentence: string): string {
  return sentence
    .replaceAll(quotedOrFlag, (match, option: string | undefined, flag: string | undefined) => {
      if (flag === undefined) return match
      return option === undefined || option === ' with sends' ? '' : (controls[flag] ?? option)
    })
    .replaceAll(quotedOrTime, (match) =>
      match.startsWith('"') || Number.isNaN(Date.parse(match)) ? match : formatTime(new Date(match)),
    )
}
