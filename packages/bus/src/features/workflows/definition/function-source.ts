/* Reads the source of a workflow's function, so that a mistake is refused at start. What the function does in its helpers is not seen. */

const comment = /\/\*.*?\*\/|\/\/[^\n]*/u
const text = /'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|[^`\\])*`/u
/** After these signs, a slash is no division. */
const regExp = /(?<=[(,=>:!&|?;{[]\s*)\/(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/[\\\n])+\//u
const noCode = new RegExp([comment, text, regExp].map(({ source }) => source).join('|'), 'gsu')

/** The source without comments, and with `_` for each literal text or regular expression. */
function codeOf(handle: unknown): string {
  return String(handle).replaceAll(noCode, (found) => (/^\/[*/]/u.test(found) ? '' : '_'))
}

/** The first class, other than a global one, for which a function tests with `instanceof`. */
export function testedClassOf(handle: unknown): string | undefined {
  const names = [...codeOf(handle).matchAll(/\binstanceof\s+([\w$.]+)/gu)].map(([, name = '']) => name)
  return names.find((name) => !(name in globalThis))
}

/**
 * Whether a function renames `sleep` or `receive`, as a minifier does, or calls one with a name and a further argument. Node
 * replaces type arguments by spaces.
 */
export function usesWaits(handle: unknown): boolean {
  const code = codeOf(handle)
  return [...code.matchAll(/\b(?:sleep|receive)\s*[:(]/gu)].some(({ 0: found, index }) => {
    const { items, after } = restOfBrackets(code.slice(index + found.length))
    if (found.endsWith(':')) return afterPattern.test(after)
    const [name = '', second = ''] = items
    return !/^\d[\d.e_]*$/u.test(name) && !['', 'undefined', 'void 0', 'null'].includes(second)
  })
}

/** What tells a destructuring pattern from an object: it is assigned to, or is the last parameter of a function. */
const afterPattern = /^\s*(?:=(?!=)|(?:,\s*)?\)\s*(?:=>|\{))/u

/** Takes code that begins inside brackets. Returns their remaining items, and the code after them. */
function restOfBrackets(code: string): { readonly items: readonly string[]; readonly after: string } {
  const items: string[] = []
  let [depth, start] = [0, 0]
  for (const { 0: sign, index } of code.matchAll(/[()[\]{},]/gu)) {
    if ('([{'.includes(sign)) depth++
    else if (depth === 0) {
      items.push(code.slice(start, index).trim())
      start = index + 1
      if (sign !== ',') break
    } else if (sign !== ',') depth--
  }
  return { items, after: code.slice(start) }
}
