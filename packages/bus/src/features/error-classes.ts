/*
 * Restores the class of a step's error, so that `instanceof` works. A failure is stored with the names of its
 * class and base classes. The workflow lists the classes in its option `errors`, because the process that
 * reads the failure may never have seen the original error.
 */

/** A class of errors. Its constructor is never called, and may be private. */
export interface ErrorClass {
  /** The name that identifies the class in stored failures. */
  readonly name: string
  /** The prototype that the restored error gets. */
  readonly prototype: Error
}

/** The option `errors`. */
export type ErrorClasses = readonly ErrorClass[] | Readonly<Record<string, ErrorClass>>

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

/**
 * Normalizes the option `errors` to a list. If the option is an object, each class is named by its key, which
 * a minifier does not change.
 */
export function listedClasses(errors: ErrorClasses): readonly ErrorClass[] {
  return Array.isArray(errors)
    ? (errors as readonly ErrorClass[])
    : Object.entries(errors as Readonly<Record<string, ErrorClass>>).map(([name, { prototype }]) => ({
        name,
        prototype,
      }))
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
  const isClass = (one: unknown): one is ErrorClass =>
    typeof one === 'function' && one.prototype !== undefined
  if (
    typeof errors === 'object' &&
    errors !== null &&
    !Array.isArray(errors) &&
    Object.values(errors).every(isClass)
  )
    return []
  if (!Array.isArray(errors) || !errors.every(isClass) || errors.some(({ name }) => name === ''))
    return [
      'expected an object or a list of named error classes in handler.errors, found another value; pass errors: { CardDeclined }',
    ]
  const twin = errors.find((one) => findClass([one.name], errors) !== one)
  return twin === undefined
    ? []
    : [
        `expected error classes with different names in handler.errors, found two named ${twin.name}; wrap one in a class of your own`,
      ]
}
