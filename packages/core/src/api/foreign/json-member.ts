/**
 * The raw text of the JSON object member at a path of names. Preserves member order and numbers that JavaScript would
 * round. Undefined if the member is missing.
 *
 * @throws SyntaxError if the text is not valid JSON.
 */
export function jsonMember(text: string, path: readonly string[]): string | undefined {
  JSON.parse(text)
  let found: string | undefined = text
  for (const name of path) {
    found = memberOf(found, name)
    if (found === undefined) return undefined
  }
  return found
}

/** The text is known to be JSON: nothing has to be checked, only skipped. */
function memberOf(text: string, name: string): string | undefined {
  let at = skipSpace(text, 0)
  if (text[at] !== '{') return undefined
  let found: string | undefined
  at = skipSpace(text, at + 1)
  while (text[at] === '"') {
    const keyEnd = skipString(text, at)
    const key = JSON.parse(text.slice(at, keyEnd)) as string
    const start = skipSpace(text, skipSpace(text, keyEnd) + 1)
    const end = skipValue(text, start)
    // If a name is repeated, the last member wins, as in JSON.parse.
    if (key === name) found = text.slice(start, end)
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
