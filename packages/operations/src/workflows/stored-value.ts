/** Parses the value of a step, or else returns an empty object. A damaged value must not hide its message, or appear in an error. */
export function parseStored(text: string): object {
  try {
    return Object(JSON.parse(text)) as object
  } catch {
    return {}
  }
}
