/* What counts as plain data. */

/** An array or object, read by its keys. */
export type Fields = Record<string, unknown>

/** Whether a value is an array or any other object. */
export function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null
}

/** An own field. A payload may have a field with the name of an inherited member, such as `constructor`. */
export function fieldOf(holder: unknown, key: string | number): unknown {
  return isObject(holder) && Object.hasOwn(holder, key) ? holder[key] : undefined
}

/** Sets an own field. An assignment would treat the key `__proto__` as the prototype. */
export function setField(holder: Fields, key: string | number, value: unknown): void {
  if (key === '__proto__')
    Object.defineProperty(holder, key, { value, enumerable: true, writable: true, configurable: true })
  else holder[key] = value
}

/**
 * Whether an object consists of its own fields and nothing else: an array, a plain object, or an instance of a class
 * without methods and accessors, such as a DTO. Any other object can have state that JSON does not see, in private
 * fields or inside the runtime.
 */
export function isData(value: unknown): value is Fields {
  if (!isObject(value)) return false
  if (Array.isArray(value)) return true
  let prototype = Reflect.getPrototypeOf(value)
  if (prototype === Object.prototype) return true
  for (; prototype !== null && !isObjectPrototype(prototype); prototype = Reflect.getPrototypeOf(prototype))
    if (Reflect.ownKeys(prototype).some((key) => key !== 'constructor')) return false
  return true
}

/** Also recognizes that of another realm, such as a test's sandbox. */
function isObjectPrototype(prototype: object): boolean {
  return Reflect.getPrototypeOf(prototype) === null && Object.hasOwn(prototype, 'isPrototypeOf')
}
