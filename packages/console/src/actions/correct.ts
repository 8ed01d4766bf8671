import { isUtf8 } from 'node:buffer'
import { createHash } from 'node:crypto'
import { describeNote } from '@litebus/operations'
import { HttpError, messageOf, statusOf } from '../http/errors.ts'
import { signatureOf } from '../http/form.ts'
import { readPayload } from '../pages/payload.ts'
import { actionForm, hiddenField, link, payloadField, reasonField, urlOf } from '../ui/components.ts'
import { tag } from '../ui/elements.ts'
import { counted } from '../ui/format.ts'
import { formatPayload, maxPayloadBytes } from '../ui/payload.ts'
import { planCard, planLayout } from '../ui/plan.ts'
import type { View, Visit } from '../visit.ts'
import { asTypedField, explainingSchema, requireExactNumbers } from './as-typed.ts'
import { catalog } from './catalog.ts'
import { resultQuery } from './result.ts'
import { consoleWords } from '../ui/words.ts'
import { requireOperator } from './approval.ts'

const digestOf = (body: Uint8Array): string => createHash('sha256').update(body).digest('hex').slice(0, 16)

/** The form that replaces a payload. */
export async function correctionPage(visit: Visit): Promise<View> {
  const { operations } = visit
  const { axis, id, body } = await readPayload(visit)
  await requireOperator(visit, 'correct payloads')
  const value = editableText(body)
  const { notes, refusal } = await operations
    .preview({ action: 'correct', axis, id, body })
    .catch((error: unknown) => {
      if (statusOf(error) !== 400) throw error
      return { notes: [`The stored payload is invalid: ${messageOf(error)}`], refusal: undefined }
    })
  if (refusal !== undefined) throw new HttpError(409, describeNote(refusal, consoleWords))
  const { label } = catalog.correct
  return {
    heading: label,
    content: planLayout(
      planCard(
        '1 payload would be replaced.',
        { Message: link(urlOf('message', { axis, id }), tag('code', id)) },
        notes,
      ),
      actionForm(
        urlOf('correct', { axis, id }),
        label,
        // Not in the URL, where an access log would keep it.
        hiddenField('digest', digestOf(body)),
        payloadField(
          14,
          'The message keeps its place in its ordering key, and the original payload is kept.',
          value,
        ),
        asTypedField(),
        reasonField(visit),
      ),
    ),
  }
}

function editableText(body: Uint8Array): string {
  if (body.byteLength <= maxPayloadBytes && isUtf8(body)) {
    const indented = formatPayload(body)
    const text = Buffer.byteLength(indented) <= maxPayloadBytes ? indented : Buffer.from(body).toString()
    // A text area would change these.
    if (!/^\n|[\0\r]/u.test(text)) return text
  }
  throw new HttpError(
    409,
    `The console edits only plain text of up to ${counted(maxPayloadBytes, 'byte')}. Correct this payload with the CLI.`,
  )
}

/** Replaces a payload, if it is still the one that the form has shown. */
export async function confirmCorrection(visit: Visit, form: URLSearchParams): Promise<string> {
  const approval = signatureOf(visit, form)
  const body = form.get('body')?.replaceAll('\r\n', '\n')
  if (body === undefined) throw new HttpError(400, 'Enter the new payload. Nothing was changed.')
  const { axis, id, body: stored } = await readPayload(visit)
  if (form.get('digest') !== digestOf(stored))
    throw new HttpError(
      409,
      'The payload has changed since this form was opened. Nothing was saved; reload the page.',
    )
  requireExactNumbers(form)
  const { contractName: contract = '', contractVersion: version } =
    (await visit.operations.message(axis, id))?.message ?? {}
  const result = await visit.operations
    .act({ action: 'correct', axis, id, body }, approval)
    .catch(explainingSchema(visit, { contract, version, body }))
  if (result.count === 0)
    throw new HttpError(409, 'A worker has taken the message. Nothing was changed; cancel it first.')
  return urlOf('message', { axis, id, ...resultQuery('correct', result) })
}
