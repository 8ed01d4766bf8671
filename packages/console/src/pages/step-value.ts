import { HttpError } from '../http/errors.ts'
import { button, urlOf } from '../ui/components.ts'
import type { View, Visit } from '../visit.ts'
import { bodyCard } from './payload.ts'

/** Shows what one step has stored. */
export async function stepValuePage({ query, operations }: Visit): Promise<View> {
  const id = query.get('id') ?? ''
  const value = (await operations.stepValues(id)).find(({ step }) => step === query.get('step'))
  if (value === undefined)
    throw new HttpError(404, 'This step has no value. Retention or an erasure may have deleted it.')
  return {
    heading: 'Value of a step',
    tools: button(urlOf('message', { axis: 'inbox', id }), 'Back to the message'),
    content: bodyCard(value.step, Buffer.from(value.text)),
  }
}
