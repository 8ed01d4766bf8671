import { detail, notice } from './components.ts'
import { tag, type Content } from './elements.ts'

const maxLength = 65_536

/** Shows the output of one step with its end in view: texts as one text, and other values one on a line. */
export function stepOutput({ values, hasGap }: { readonly values: string; readonly hasGap?: true }): Content {
  const all = JSON.parse(values) as unknown[]
  const isText = all.every((value) => typeof value === 'string')
  const whole = isText ? all.join('') : all.map((value) => JSON.stringify(value)).join('\n')
  const end = whole.slice(-maxLength).toWellFormed()
  const isCut = whole.length > maxLength
  return [
    hasGap &&
      notice(
        'warning',
        'Some values are missing, because they were too large or had no JSON form. The log of the worker names the cause.',
      ),
    isCut && detail('Only the end is shown.'),
    tag('div.output', tag('pre', isCut && !isText ? end.slice(end.indexOf('\n') + 1) : end)),
  ]
}
