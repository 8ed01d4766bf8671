/* A form has no second step. Input that is legal, but probably a mistake, is therefore refused until its user insists on it. */
import { hash } from 'node:crypto'
import { isPadded, noteOnRounding } from '@litebus/operations/internal'
import { describeNote, type Operations } from '@litebus/operations'
import { isLiteBusError } from '@litebus/core'
import { HttpError, messageOf } from '../http/errors.ts'
import { element, tag, tooltip, type Content } from '../ui/elements.ts'
import { type Visit } from '../visit.ts'

/** The warning for a tenant or key with white space around it. */
export function describePadding(name: string, value: string | undefined): string | undefined {
  return value !== undefined && isPadded(value)
    ? `Warning: the ${name} "${tooltip(value)}" begins or ends with white space, so it is another ${name} than the same text without.`
    : undefined
}

/**
 * The refusal of a form whose payload would be rounded, or that has other warnings. Undefined if the user has insisted on
 * this very input: a change that brings a new warning is refused again.
 *
 * @throws ArgumentError if the payload has a field twice.
 */
export function doubtOf(
  form: URLSearchParams,
  others: readonly (string | undefined)[] = [],
): HttpError | undefined {
  const body = form.get('body') ?? ''
  const rounded = noteOnRounding(body)
  const rounding = rounded && describeNote(rounded)
  const warnings = [...others, rounding].filter((warning) => warning !== undefined)
  const token = hash('sha256', JSON.stringify([warnings, rounding && body])).slice(0, 16)
  if (warnings.length === 0 || [token, 'all'].includes(form.get('as-typed') ?? '')) return undefined
  const advice = 'Nothing was changed. Correct your input, or choose “Use it as typed” and submit it again.'
  return new HttpError(400, [...warnings, advice].join('\n'), { 'litebus-as-typed': token })
}

/** @throws HttpError if a number of the payload would be rounded, unless the user insists. */
export function requireExactNumbers(form: URLSearchParams): void {
  const doubt = doubtOf(form)
  if (doubt !== undefined) throw doubt
}

/** An error never quotes a payload, but its author may see what the schema says. */
export function explainingSchema(
  { operations }: Visit,
  payload: Parameters<Operations['payloadIssues']>[0],
): (error: unknown) => Promise<never> {
  return async (error) => {
    const issues = isLiteBusError(error, 'PAYLOAD_INVALID')
      ? await operations.payloadIssues(payload).catch(() => [])
      : []
    throw issues.length === 0 ? error : new HttpError(400, [messageOf(error), ...issues].join('\n'))
  }
}

/** The client script adds this choice to a refusal. A browser without scripts has it from the start. */
export function asTypedField(): Content {
  const checkbox = element('input', { type: 'checkbox', name: 'as-typed', value: 'all' })
  return tag('noscript', tag('label.choice', checkbox, 'Use it as typed'))
}
