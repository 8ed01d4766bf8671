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
  return [...code.matchAll(/\b(?:sleep|receive)\s*[:(]/gu)].some(
    ({ 0: found, index }) => found.endsWith(':') || hasSeveralArguments(code.slice(index + found.length)),
  )
}

/** Takes the code that follows the opening parenthesis of a call. */
function hasSeveralArguments(code: string): boolean {
  let depth = 0
  for (const char of code) {
    if ('([{'.includes(char)) depth++
    else if (')]}'.includes(char) && depth-- === 0) return false
    else if (char === ',' && depth === 0) return true
  }
  return false
}
