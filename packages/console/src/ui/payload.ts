import { isUtf8 } from 'node:buffer'

/** How much of a body is shown. */
export const maxPayloadBytes = 65_536

const maxDepth = 20
const jsonToken = /"(?:[^"\\]|\\.)*"|\{\}|\[\]|[{}[\],:]|\s+/gu

/** Formats the start of a body as indented JSON, as text, or in hexadecimal. */
export function formatPayload(body: Uint8Array): string {
  const start = Buffer.from(body.subarray(0, maxPayloadBytes))
  if (!isUtf8(body)) return start.toString('hex').replaceAll(/../gu, '$& ').replaceAll(/.{48}/gu, '$&\n')
  const text = start.toString()
  try {
    JSON.parse(text)
  } catch {
    return text
  }
  return indent(text)
}

/** Changes only white space: printing the parsed value would round large numbers and drop duplicate keys. */
function indent(json: string): string {
  let depth = 0
  const newLine = (change: number): string => {
    depth += change
    return `\n${'  '.repeat(Math.min(depth, maxDepth))}`
  }
  return json.replaceAll(jsonToken, (token) => {
    if (token === '{' || token === '[') return token + newLine(1)
    if (token === '}' || token === ']') return newLine(-1) + token
    if (token === ',') return token + newLine(0)
    return token === ':' ? ': ' : token.trim()
  })
}
