/* A stored error has the names of its classes. The workflow lists the classes, since another process may read it. */

/** A class of errors. Its constructor is never called, and may be private. */
export interface ErrorClass {
  /** Identifies it in stored failures. */
  readonly name: string
  /** Becomes that of the copy. */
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

/** The classes of the option `errors`. In an object, each has its key as its name, which a minifier does not change. */
export function listedClasses(errors: ErrorClasses): readonly ErrorClass[] {
  return Array.isArray(errors)
    ? (errors as readonly ErrorClass[])
    : Object.entries(errors as Readonly<Record<string, ErrorClass>>).map(([name, { prototype }]) => ({
        name,
        prototype,
      }))
}

/** The class of a value and its base classes, without `Object` and those that only share the name of a listed class. */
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

/** The first of the named classes that is listed or built in. */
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
