/* Reads the source of a workflow's function, so that a mistake is refused at start. What the function does in its helpers is not seen. */

function codeOf(handle: unknown): string {
  return String(handle).replaceAll(
    /\/\*.*?\*\/|\/\/[^\n]*|'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|[^`\\])*`/gsu,
    '',
  )
}

/** The first class, other than a global one, for which a function tests with `instanceof`. */
export function testedClassOf(handle: unknown): string | undefined {
  const names = [...codeOf(handle).matchAll(/\binstanceof\s+([\w$.]+)/gu)].map(([, name = '']) => name)
  return names.find((name) => !(name in globalThis))
}

/**
 * Whether a function renames `sleep` or `receive`, as a minifier does, or calls one with several arguments. Node replaces
 * type arguments by spaces.
 */
export function usesWaits(handle: unknown): boolean {
  const code = codeOf(handle)
  return [...code.matchAll(/\b(?:sleep|receive)\s*[:(]/gu)].some(({ 0: found, index }) => {
    const { hasComma, after } = restOfBrackets(code.slice(index + found.length))
    return found.endsWith(':') ? afterPattern.test(after) : hasComma
  })
}

/** What tells a destructuring pattern from an object: it is assigned to, or is the last parameter of a function. */
const afterPattern = /^\s*(?:=(?!=)|(?:,\s*)?\)\s*(?:=>|\{))/u

/** Takes code that begins inside brackets. Returns whether these have a further comma, and the code after them. */
function restOfBrackets(code: string): { readonly hasComma: boolean; readonly after: string } {
  let [depth, hasComma] = [0, false]
  for (const { 0: sign, index } of code.matchAll(/[()[\]{},]/gu)) {
    if (sign === ',') hasComma ||= depth === 0
    else if ('([{'.includes(sign)) depth++
    else if (depth-- === 0) return { hasComma, after: code.slice(index + 1) }
  }
  return { hasComma, after: '' }
}
