/* Decodes JSON that an operator has typed, and explains why it is not valid. No text here quotes the payload. */
import { Buffer, isUtf8 } from 'node:buffer'

const endOfInput = 'SyntaxError: Unexpected end of JSON input'

/** What word processors, web pages and shells put in the place of JSON's characters. */
const lookalikes: readonly (readonly [RegExp, string])[] = [
  [/[\u2018-\u201f\u00ab\u00bb]/u, 'a smart quote, where JSON needs a straight double quote'],
  [/\0/u, 'a NUL character, as in UTF-16 without a byte order mark'],
  [/'/u, 'a single quote, where JSON needs a double quote'],
  [/[\u00a0\u2000-\u200b\u202f]/u, 'a no-break or other special space'],
]

/** Converts a text in UTF-16 with a byte order mark, as Windows PowerShell writes files. Other bytes are returned as they are. */
export function fromUtf16(body: Uint8Array): Uint8Array {
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[Buffer.from(body.subarray(0, 2)).toString('hex')]
  if (encoding === undefined) return body
  try {
    return Buffer.from(new TextDecoder(encoding, { fatal: true }).decode(body))
  } catch {
    return body
  }
}

/** Parses JSON in UTF-8, and ignores a byte order mark. A fault completes the sentence "expected JSON, found …". */
export function parseJson(
  body: Uint8Array,
): { readonly text: string; readonly value: unknown } | { readonly fault: string } {
  if (!isUtf8(body)) return { fault: 'bytes that are not UTF-8' }
  const text = new TextDecoder().decode(body)
  if (text.trim() === '') return { fault: 'empty input' }
  try {
    return { text, value: JSON.parse(text) }
  } catch (error) {
    const offset = offsetIn(String(error), text.length) ?? searchOffset(text)
    const [, cause] = lookalikes.find(([pattern]) => pattern.test(text.charAt(offset))) ?? []
    return { fault: `a syntax error at ${placeOf(text, offset)}${cause === undefined ? '' : ` (${cause})`}` }
  }
}

/** The line and column of an offset. */
export function placeOf(text: string, offset: number): string {
  let [line, start] = [1, 0]
  for (let end = text.indexOf('\n'); end !== -1 && end < offset; end = text.indexOf('\n', start))
    [line, start] = [line + 1, end + 1]
  return `line ${String(line)}, column ${String(offset - start + 1)}`
}

function offsetIn(error: string, length: number): number | undefined {
  if (error === endOfInput) return length
  const position = /JSON at position (\d+)[^"]*$/u.exec(error)?.[1]
  return position === undefined ? undefined : Number(position)
}

/** Not every message of the parser has a position, so this searches for the longest prefix that fails only at its end. */
function searchOffset(text: string): number {
  let [good, bad] = [0, text.length + 1]
  while (bad - good > 1) {
    const length = (good + bad) >>> 1
    try {
      JSON.parse(text.slice(0, length))
      good = length
    } catch (error) {
      if ((offsetIn(String(error), length) ?? -1) >= length) good = length
      else bad = length
    }
  }
  return good
}
