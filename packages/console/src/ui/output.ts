import type { StepOutput } from '@litebus/operations'
import { detail, link, notice } from './components.ts'
import { element, tag, type Content } from './elements.ts'

const maxLength = 65_536

/** The heading for the output of a step. */
export function outputHeading(step: string): string {
  return step === '' ? 'Output' : `Output of ${step}`
}

/** Texts as one text, and other values one on a line. */
export function outputText({ values }: StepOutput): { readonly text: string; readonly isText: boolean } {
  const all = JSON.parse(values) as unknown[]
  const isText = all.every((value) => typeof value === 'string')
  return { text: isText ? all.join('') : all.map((value) => JSON.stringify(value)).join('\n'), isText }
}

export function gapNotice({ hasGap }: StepOutput): Content {
  return (
    hasGap &&
    notice(
      'warning',
      'Some values are missing, because they were too large or had no JSON form. The log of the worker names the cause.',
    )
  )
}

/** Shows the output of one step with its end in view. `url` leads to all of it. */
export function outputEnd(output: StepOutput, url: string): Content {
  const { text, isText } = outputText(output)
  const end = text.slice(-maxLength).toWellFormed()
  const isLong = text.length > maxLength
  const isCut = isLong || output.isCut === true
  return [
    gapNotice(output),
    isCut &&
      detail(
        text === '' ? 'Later steps have written more since. ' : 'Only the end is shown. ',
        link(url, 'Read all from the start'),
      ),
    !(isCut && text === '') &&
      element(
        'div.output',
        { 'data-step': output.step },
        tag('pre', isLong && !isText ? end.slice(end.indexOf('\n') + 1) : end),
      ),
  ]
}
