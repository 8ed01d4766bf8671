import { ArgumentError } from '@litebus/core'
import {
  optional,
  required,
  resolveGroup,
  type Axis,
  type OptionShape,
  type SearchField,
} from '@litebus/core/adapter'
import type { FindRequest, PageRequest, PauseRequest } from './types.ts'

/** Both stores of a service. */
export const axes: readonly Axis[] = ['inbox', 'outbox']

const longestText = 1000
const defaultFields: readonly SearchField[] = ['id', 'sourceId', 'orderingKey', 'correlationId']
const fields: readonly string[] = [...defaultFields, 'causationId']

/** Whether a value is text that every store accepts. */
export function isStorable(text: unknown): text is string {
  return typeof text === 'string' && text.length <= longestText && !text.includes('\0') && text.isWellFormed()
}

type Rule = ReturnType<typeof optional.any>

/** Restricts a rule to storable text that is not blank. */
export const textRule = (rule: Rule): Rule =>
  optional.that(
    rule,
    (text: unknown) => isStorable(text) && text.trim() !== '',
    `of 1 to ${String(longestText)} characters, not blank and without NUL`,
  )

/** The rules of a page. */
export const page: OptionShape<PageRequest> = {
  limit: optional.integer(100, { min: 1, max: 1000 }),
  after: 'text?',
}
const axis = { ...optional.oneOf(undefined, axes), required: true }

/** The arguments of each kind of call. */
interface Arguments {
  readonly page: PageRequest
  readonly find: FindRequest & { readonly text: string }
  readonly message: { readonly axis: Axis; readonly id: string }
  readonly activity: { readonly axis: Axis; readonly windowMs?: number | undefined }
  readonly pause: PauseRequest
}

const shapes: { readonly [Call in keyof Arguments]: OptionShape<Arguments[Call]> } = {
  page,
  find: {
    ...page,
    text: textRule(required.kind('text')),
    by: optional.where(
      optional.kind('list?', defaultFields),
      (by: readonly string[]) =>
        by.length > 0 && by.length <= fields.length && by.every((field) => fields.includes(field)),
      `to list some of ${fields.join(', ')}`,
    ),
  },
  message: { axis, id: 'text' },
  activity: { axis, windowMs: optional.integer(3_600_000, { min: 60_000, max: 86_400_000 }) },
  pause: {
    group: textRule(optional.any(undefined)),
    actor: textRule(required.kind('text')),
    reason: textRule(required.kind('text')),
  },
}

type WithDefaults<T> = T & {
  readonly [Name in keyof T & ('limit' | 'by' | 'windowMs')]-?: NonNullable<T[Name]>
}

/**
 * Validates the arguments of a call, and applies their defaults.
 *
 * @throws ArgumentError naming every fault.
 */
export function readArguments<Call extends keyof Arguments>(
  call: Call,
  given: Arguments[Call],
): WithDefaults<Arguments[Call]> {
  return readShape<Arguments[Call]>(shapes[call], given) as WithDefaults<Arguments[Call]>
}

/** The same for any rules. */
export function readShape<T extends object>(shape: OptionShape<T>, given: T): T {
  const { options, faults } = resolveGroup<T>('', given, shape)
  if (faults.length > 0) throw new ArgumentError(faults.join('; '))
  return options
}
