/*
 * Restores the class of a step's error, so that `instanceof` works. A failure is stored with the names of its class and base classes.
 * The workflow lists the classes in its options `errors` and `finalErrors`, because the process that reads the failure may never have
 * seen the original error.
 */
import type { ErrorClass, NamedErrors } from '@litebus/core'
import { rangeFaults } from '@litebus/core/adapter'
import { isErrorClass, namedErrorsRule } from '@litebus/core/internal'

/** The option `errors`. */
export type ListedErrors = readonly ErrorClass[] | NamedErrors

/** What a workflow and its group have said about errors. */
export interface KnownErrors {
  /** The classes and tests by their keys. */
  readonly entries: NamedErrors
  /** The classes among them. Each is named by its key, which a minifier does not change. */
  readonly classes: readonly ErrorClass[]
  /** True for `errors: {}`, which says that no test for another class matters. */
  readonly mayLoseClasses: boolean
}

const maxDepth = 10
const builtIn: readonly ErrorClass[] = [
  Error,
  TypeError,
  RangeError,
  SyntaxError,
  ReferenceError,
  URIError,
  DOMException,
]

/** Combines the two options. */
export function knownErrorsOf(errors: ListedErrors | undefined, finalErrors: NamedErrors): KnownErrors {
  const listed = byKey(errors ?? {})
  const entries = { ...finalErrors, ...listed }
  const classes = [finalErrors, listed].flatMap((some) =>
    Object.entries(some).flatMap(([name, one]) =>
      isErrorClass(one) ? { name, prototype: one.prototype } : [],
    ),
  )
  return { entries, classes, mayLoseClasses: errors !== undefined && Object.keys(listed).length === 0 }
}

function byKey(errors: ListedErrors): NamedErrors {
  return Array.isArray(errors)
    ? Object.fromEntries((errors as readonly ErrorClass[]).map((one) => [one.name, one]))
    : (errors as NamedErrors)
}

/**
 * Returns the names of a value's class and base classes, except `Object`.
 *
 * An unlisted class is left out if it has the same name as a class in `listed`. For example, if `listed` has the
 * application's `TimeoutError`, and a library throws its own `TimeoutError`, that name is not returned. Otherwise the
 * library's error would later be restored as an instance of the application's class.
 */
export function classNamesOf(thrown: unknown, listed: readonly ErrorClass[] = []): string[] {
  const names: string[] = []
  let prototype = typeof thrown === 'object' && thrown !== null ? Reflect.getPrototypeOf(thrown) : null
  for (let depth = 0; prototype !== null && depth < maxDepth; depth++) {
    const own = listed.find((one) => one.prototype === prototype)
    const { name = '' } = own ?? (Object(prototype.constructor) as { readonly name?: string })
    const isNamesake = own === undefined && listed.some((one) => one.name === name)
    if (name !== '' && name !== 'Object' && !isNamesake) names.push(name)
    prototype = Reflect.getPrototypeOf(prototype)
  }
  return names
}

/** Returns the class for the first of `names` that is listed or built in. */
export function findClass(
  names: readonly string[],
  listed: readonly ErrorClass[] = [],
): ErrorClass | undefined {
  const known = [...listed, ...builtIn]
  return names.flatMap((name) => known.filter((one) => one.name === name))[0]
}

/** Checks the option `errors`. */
export function errorClassFaults(errors: unknown = []): string[] {
  if (!Array.isArray(errors)) {
    const faults = rangeFaults('handler.', { errors }, { errors: namedErrorsRule })
    return faults.length > 0 ? faults : restoreFaults('handler.errors', errors as NamedErrors)
  }
  const isClass = (one: unknown): one is ErrorClass =>
    typeof one === 'function' && one.name !== '' && isErrorClass(one)
  if (!errors.every(isClass))
    return [
      'expected an object or a list of named error classes in handler.errors, found another value; pass errors: { CardDeclined }',
    ]
  const twin = errors.find((one) => findClass([one.name], errors) !== one)
  return twin === undefined
    ? restoreFaults('handler.errors', byKey(errors))
    : [
        `expected error classes with different names in handler.errors, found two named ${twin.name}; wrap one in a class of your own`,
      ]
}

/** Tries `instanceof` on a copy of each class. A class such as `ZodError` answers it from members that are not stored. */
export function restoreFaults(option: string, entries: NamedErrors = {}): string[] {
  const passes = (type: ErrorClass): boolean => {
    try {
      return Object.setPrototypeOf(new Error(), type.prototype) instanceof (type as unknown as typeof Error)
    } catch {
      return false
    }
  }
  return Object.entries(entries).flatMap(([key, one]) =>
    isErrorClass(one) && !passes(one)
      ? `expected a class that recognizes the stored copy of a step's error in ${option}.${key}, found one with an instanceof of its own; write ${key}: (error) => error instanceof ${key}, and test the copy with isStepError(error, '${key}')`
      : [],
  )
}
