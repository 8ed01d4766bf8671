/* The sentences of the operations API are written for programs and the CLI. Quoted names in them stay as they are. */
import { formatTime } from './format.ts'

/** What an operator does in the console in place of passing an option, by the flag of that option. */
const controls: Readonly<Record<string, string>> = {
  again: 'choose “Run” for those that were rerun before',
  'skip-overtaken': 'choose “Leave out” for those with a newer message',
  'no-cleanup': 'choose “Cancel without cleanup”',
  'keep-if-failed': 'choose “Keep it for a redrive”',
  why: 'begin at the list “Retrying a step”',
}

const quotedOrFlag = /"[^"]*"|(\b(?:pass|add) [\w:' ]{1,40}| with sends)? \((?:rerun )?--([a-z-]+)[^()]*\)/gu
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
