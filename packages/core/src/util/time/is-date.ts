/** Whether a value is a `Date`, also one of another realm. Under Jest, `structuredClone` and Node's modules return such dates. */
export function isDate(value: unknown): value is Date {
  return value instanceof Date || Object.prototype.toString.call(value) === '[object Date]'
}

/** Whether a value is a `Date` of any realm that stands for a time. */
export function isValidDate(value: unknown): value is Date {
  return isDate(value) && !Number.isNaN(value.getTime())
}
