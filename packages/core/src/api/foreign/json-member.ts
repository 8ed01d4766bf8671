/**
 * The raw text of the JSON object member at a path of names. Preserves member order and numbers that JavaScript would
 * round. Undefined if the member is missing.
 *
 * @throws SyntaxError if the text is not valid JSON.
 */
export function jsonMember(text: string, path: readonly string[]): string | undefined {
  JSON.parse(text)
  let found = text
  for (const name of path) {
    const range = rangeOf(found, name)
    if (range === undefined) return undefined
    found = found.slice(...range)
  }
  return found
}

/** Replaces the raw text of an object's member, if it has that member. The text must be valid JSON. */
export function replaceMember(text: string, name: string, replace: (member: string) => string): string {
  const range = rangeOf(text, name)
  if (range === undefined) return text
  return text.slice(0, range[0]) + replace(text.slice(...range)) + text.slice(range[1])
}

/** The text is known to be JSON: nothing has to be checked, only skipped. */
function rangeOf(text: string, name: string): [start: number, end: number] | undefined {
  let at = skipSpace(text, 0)
  if (text[at] !== '{') return undefined
  let found: [number, number] | undefined
  at = skipSpace(text, at + 1)
  while (text[at] === '"') {
    const keyEnd = skipString(text, at)
    const key = JSON.parse(text.slice(at, keyEnd)) as string
    const start = skipSpace(text, skipSpace(text, keyEnd) + 1)
    const end = skipValue(text, start)
    // If a name is repeated, the last member wins, as in JSON.parse.
    if (key === name) found = [start, end]
    at = skipSpace(text, end)
    if (text[at] === ',') at = skipSpace(text, at + 1)
  }
  return found
}

function skipSpace(text: string, from: number): number {
  let at = from
  while (at < text.length && ' \t\r\n'.includes(text.charAt(at))) at += 1
  return at
}

function skipString(text: string, from: number): number {
  let at = from + 1
  while (text[at] !== '"') at += text[at] === '\\' ? 2 : 1
  return at + 1
}

function skipValue(text: string, from: number): number {
  let at = from
  let depth = 0
  do {
    const character = text[at]
    if (character === '"') at = skipString(text, at)
    else {
      if (character === '{' || character === '[') depth += 1
      if (character === '}' || character === ']') depth -= 1
      at += 1
    }
  } while (at < text.length && (depth > 0 || !',}] \t\r\n'.includes(text.charAt(at))))
  return at
}
