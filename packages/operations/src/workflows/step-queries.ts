import type { StepRecord } from '@litebus/core/adapter'
import { isUuid, keyIdOf, withNotes, type Note } from '@litebus/core/internal'
import type { ChildEnds } from '@litebus/processing/internal'
import { lacksPayloads } from '../hidden-errors.ts'
import type { Context } from '../options.ts'
import { parseStored } from './stored-value.ts'

/** What the steps of a message have stored. */
export async function readStepValues(
  context: Context,
  id: string,
): Promise<{ step: string; text: string }[]> {
  const { cipher, hideErrorTexts } = context
  if (hideErrorTexts === true) throw lacksPayloads('read the values of steps')
  const steps = isUuid(id) ? await context.storage.inbox.steps.read(id) : []
  const textOf = (step: StepRecord, value: string): Promise<string> =>
    Promise.all([value, step.valueTypes ?? '{}'].map((one) => cipher.decryptText('step', one, 'brief'))).then(
      ([text = '', notes = '{}']) =>
        notes === '{}' ? unwrap(step, text) : withNotes({ text, notes: JSON.parse(notes) as Note }),
      () => `[encrypted with key ${String(keyIdOf(value))}]`,
    )
  return Promise.all(
    steps
      .filter(({ value }) => value)
      .map(async (step) => ({ step: step.name, text: await textOf(step, String(step.value)) })),
  )
}

/** Results are not parsed, which would round large numbers. */
function unwrap({ signals, children }: StepRecord, text: string): string {
  if ((signals ?? children) === undefined) return text
  const { body, ends } = parseStored(text) as Partial<ChildEnds & { body: string }>
  if (body !== undefined) return Buffer.from(body, 'base64').toString()
  if (children === undefined || ends === undefined) return text
  const outcomes = ends.map((end, index) => {
    const id = String(children[index])
    return end && 'text' in end
      ? `{"id":"${id}","result":${end.text || 'null'}}`
      : JSON.stringify({ id, ...end })
  })
  return `[${outcomes.join()}]`
}
