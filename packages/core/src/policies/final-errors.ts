import { types } from 'node:util'
import { optional, type DefaultedRule } from '../util/options/option-rules.ts'
import { failureCode, type Failure } from './failure.ts'

/** A class of errors. Its constructor is never called, and may be private. */
export interface ErrorClass {
  /** The name of the class. */
  readonly name: string
  /** The prototype of its instances. */
  readonly prototype: Error
}

/** Tests a thrown value. If it throws, as on reading a member that another error lacks, the value does not match. */
export type ErrorTest = (error: unknown) => boolean

/** Kinds of errors by name. Each is a class, or a function that tests the error as it was thrown. */
export type NamedErrors = Readonly<Record<string, ErrorClass | ErrorTest>>

/** Tells a class from a test, which has a prototype too if it is declared with `function`. */
export function isErrorClass(entry: ErrorClass | ErrorTest): entry is ErrorClass {
  const descriptor: TypedPropertyDescriptor<unknown> =
    Object.getOwnPropertyDescriptor(entry, 'prototype') ?? {}
  const { value, writable } = descriptor
  if (typeof value !== 'object' || value === null) return false
  return writable === false || 'message' in value || Object.hasOwn(entry, Symbol.hasInstance)
}

/** The keys of the entries that match an error. */
export function matchingKeys(entries: NamedErrors | undefined, error: unknown): string[] {
  const matches = (entry: ErrorClass | ErrorTest): boolean => {
    try {
      // eslint-disable-next-line @typescript-eslint/no-unnecessary-type-conversion -- an untyped test can return any value
      return isErrorClass(entry) ? error instanceof (entry as unknown as typeof Error) : Boolean(entry(error))
    } catch {
      return false
    }
  }
  return Object.entries(entries ?? {}).flatMap(([key, entry]) => (matches(entry) ? key : []))
}

/** The failure of an error that matches `finalErrors`. Its code is the key of the first matching entry. */
export function finalFailureOf(finalErrors: NamedErrors | undefined, error: unknown): Failure | undefined {
  const [key] = matchingKeys(finalErrors, error)
  return key === undefined ? undefined : { category: 'REJECTED', code: failureCode(key) }
}

/** The rule of an option that holds `NamedErrors`. */
export const namedErrorsRule: DefaultedRule = optional.checked(
  optional.any(undefined),
  (checks, name, given: unknown) => {
    if (typeof given !== 'object' || given === null || Array.isArray(given)) {
      checks.faults.push(
        `expected ${name} to be an object of classes and functions, found ${Array.isArray(given) ? 'a list' : typeof given}; write it as { CardDeclined, paid: (error) => … }`,
      )
      return
    }
    for (const [key, entry] of Object.entries(given))
      checks.that(
        typeof entry === 'function' && !types.isAsyncFunction(entry),
        `expected ${name}.${key} to be a class or a synchronous function, found ${typeof entry === 'function' ? 'an async function' : typeof entry}`,
      )
  },
)
