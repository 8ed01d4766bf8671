import { isUtf8 } from 'node:buffer'
import { uuidV7 } from '@litebus/core/internal'
import type { MessageSummary, SendableContract } from '@litebus/operations'
import { HttpError } from '../http/errors.ts'
import { signatureOf } from '../http/form.ts'
import { readPayload } from '../pages/payload.ts'
import {
  actionForm,
  button,
  card,
  detail,
  facts,
  headedNotice,
  hiddenField,
  inputField,
  link,
  notice,
  payloadField,
  reasonField,
  table,
  urlOf,
} from '../ui/components.ts'
import { element, tag, type Content } from '../ui/elements.ts'
import { counted } from '../ui/format.ts'
import { messageLink } from '../ui/messages.ts'
import { formatPayload, maxPayloadBytes } from '../ui/payload.ts'
import type { View, Visit } from '../visit.ts'
import { asTypedField, describePadding, doubtOf, explainingSchema } from './as-typed.ts'
import { requirePermissions } from '../http/access.ts'

const heading = 'New job'

/** The message from which the form is filled. */
interface Original {
  readonly message: MessageSummary
  readonly payload: string
}

/** Whether the console has `allowSend`, and the user may change things. */
export function maySend({ allowSend, access }: Visit): boolean {
  return allowSend && access.permissions.includes('act')
}

/** The button on the page of a message. Its form shows the payload. */
export function copyLink(visit: Visit, { axis, id, bytes, contractName }: MessageSummary): Content {
  return (
    maySend(visit) &&
    visit.access.permissions.includes('payloads') &&
    axis === 'inbox' &&
    bytes !== undefined &&
    !contractName.startsWith('litebus.') &&
    button(urlOf('send', { copy: id }), 'Send a copy…')
  )
}

/** The list of contracts or, for one of them, the form of a new job. */
export async function sendPage(visit: Visit): Promise<View> {
  const { query, operations } = visit
  const contracts = await operations.sendableContracts()
  const original = await readOriginal(visit)
  const name = original?.message.contractName ?? query.get('contract')
  if (name === null) return { heading, content: contractList(contracts) }
  const contract = contracts.find((one) => one.name === name)
  if (contract === undefined)
    return {
      heading,
      content: [notice('warning', `This service has no handler for ${name}.`), contractList(contracts)],
    }
  const refusal = contract.refusal ?? (await operations.redriveRefusal())
  if (refusal !== undefined) throw new HttpError(409, `This console may not send ${name}: ${refusal}.`)
  return {
    heading,
    tools: button(urlOf('send'), 'All contracts'),
    content: [card(name, form(visit, contract, original)), about(contract, original)],
  }
}

function contractList(contracts: readonly SendableContract[]): Content {
  return card(
    'Choose a contract',
    table(contracts, 'No handler is known. Start the service.', {
      Contract: ({ name, refusal }) =>
        refusal === undefined
          ? link(urlOf('send', { contract: name }), name)
          : [name, detail(`It cannot be sent: ${refusal}.`)],
      Version: ({ versions }) => versions.join(', '),
      'Handler groups': ({ groups }) => groups.join(', '),
    }),
  )
}

async function readOriginal(visit: Visit): Promise<Original | undefined> {
  const { query, access, operations } = visit
  const id = query.get('copy')
  if (id === null) return undefined
  requirePermissions(access, ['payloads'])
  const { body, decryptionError } = await readPayload(visit, 'inbox', id)
  const details = await operations.message('inbox', id)
  if (decryptionError !== undefined)
    throw new HttpError(409, `This payload cannot be decrypted: ${decryptionError}.`)
  if (body.byteLength > maxPayloadBytes || !isUtf8(body))
    throw new HttpError(
      409,
      `The console copies only text of up to ${counted(maxPayloadBytes, 'byte')}. Use litebus send for this payload.`,
    )
  return details && { message: details.message, payload: formatPayload(body) }
}

function about({ groups, isValidated }: SendableContract, original: Original | undefined): Content {
  return card(
    'About this job',
    facts({
      'Handler groups': groups.join(', '),
      'Copy of': original && messageLink(original.message),
      Validation: isValidated
        ? 'The payload is validated with the contract.'
        : 'Only the JSON syntax is checked here. The schema is checked before the handler runs.',
      Effect: 'The handlers run as if the application had sent it. This cannot be undone.',
    }),
  )
}

function warnings({ versions }: SendableContract, original: Original | undefined): Content {
  const version = original?.message.contractVersion
  return notice(
    'warning',
    tag(
      'p',
      original === undefined
        ? 'If the same work was sent before, its effects are repeated, so a customer can be charged again. Only the idempotency key of the earlier job prevents that.'
        : 'The copy is a new message with a new id. Each handler repeats its effects, so a customer can be charged again. Headers and the idempotency key are not copied.',
    ),
    version !== undefined &&
      !versions.includes(version) &&
      tag('p', `The original has version ${String(version)}. Adapt its payload to the version in the form.`),
  )
}

/** An example stands beside the field, so that it cannot be sent by mistake. */
function exampleList({ examples = [] }: SendableContract): Content {
  return (
    examples.length > 0 &&
    tag(
      'div.examples',
      examples.map(({ version, payload }) => [`Example for version ${String(version)}`, tag('pre', payload)]),
    )
  )
}

function form(visit: Visit, contract: SendableContract, original: Original | undefined): Content {
  const { name, versions } = contract
  const { tenantId, orderingKey, contractVersion } = original?.message ?? {}
  return actionForm(
    urlOf('send', { contract: name, copy: original?.message.id }),
    'Send job',
    // With this id, a second submit finds the job of the first, on any replica.
    hiddenField('id', uuidV7()),
    tag(
      'div.payload-field',
      payloadField(10, 'In JSON. For a job without a payload, enter null.', original?.payload),
      exampleList(contract),
    ),
    tag(
      'div.fields',
      tag(
        'label',
        'Version',
        element(
          'select',
          { name: 'version' },
          versions.map((one) => element('option', { selected: one === contractVersion }, String(one))),
        ),
      ),
      inputField('Delay in seconds', { name: 'delay', type: 'number', min: 0 }),
      inputField('Tenant', { name: 'tenant', value: tenantId }),
      inputField('Ordering key', { name: 'key', value: orderingKey }),
      inputField('Idempotency key', { name: 'idempotency-key' }),
    ),
    asTypedField(),
    reasonField(visit),
    warnings(contract, original),
  )
}

/** Stores the job, and leads to its page. */
export async function confirmSend(visit: Visit, fields: URLSearchParams): Promise<string> {
  const { operations } = visit
  const textOf = (name: string): string | undefined => fields.get(name) || undefined
  const [messageId, version, delay] = ['id', 'version', 'delay'].map(textOf)
  if (messageId === undefined) throw new HttpError(400, 'Open the form first. Nothing was changed.')
  if (delay !== undefined && !/^\d{1,9}$/u.test(delay))
    throw new HttpError(400, 'Give the delay as a whole number of seconds. Nothing was changed.')
  const approval = signatureOf(visit, fields)
  const copy = visit.query.get('copy')
  const copied = copy === null ? undefined : (await operations.message('inbox', copy))?.message
  const request = {
    action: 'send' as const,
    contract: visit.query.get('contract') ?? '',
    version: version === undefined ? undefined : Number(version),
    body: fields.get('body') ?? '',
    tenant: asCopied(textOf('tenant'), copied?.tenantId),
    orderingKey: asCopied(textOf('key'), copied?.orderingKey),
    afterMs: delay === undefined ? undefined : Number(delay) * 1000,
    idempotencyKey: textOf('idempotency-key'),
    messageId,
  }
  const explain = explainingSchema(visit, request)
  const doubt = doubtOf(fields, [
    request.tenant === copied?.tenantId ? undefined : describePadding('tenant', request.tenant),
    request.orderingKey === copied?.orderingKey
      ? undefined
      : describePadding('ordering key', request.orderingKey),
    describePadding('idempotency key', request.idempotencyKey),
  ])
  if (doubt !== undefined) {
    // Nobody should be asked to insist on a job that is refused anyway.
    await operations.preview(request).catch(explain)
    throw doubt
  }
  const { id, count, existing } = await operations.act(request, approval).catch(explain)
  const comparison = existing?.payload === 'same' ? undefined : existing?.payload
  return urlOf('message', { axis: 'inbox', id, existed: comparison ?? (count === 0 ? '' : undefined) })
}

/** A browser removes line breaks from a field, which would give the copy another tenant or key. */
function asCopied(submitted: string | undefined, original: string | undefined): string | undefined {
  return submitted === original?.replaceAll(/[\r\n]/gu, '') ? original : submitted
}

/** On the page of a message: says that a send has found it instead of creating it. */
export function repeatNotice({ query }: Visit): Content {
  const existed = query.get('existed')
  if (existed === null) return undefined
  if (existed === '')
    return notice('info', 'This job existed already, and keeps its payload. No second one was created.')
  return headedNotice(
    'warning',
    'This job existed already. Its payload is deleted or cannot be read, so it may differ from yours, which was discarded.',
    'If it waits or is a dead letter, correct its payload. To run your payload as a second job, use a new idempotency key.',
  )
}
