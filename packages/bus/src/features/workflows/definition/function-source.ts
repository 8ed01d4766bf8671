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

/** Whether a function renames `sleep` or `receive`, as a minifier does, or calls one with several arguments. */
export function usesWaits(handle: unknown): boolean {
  return /\b(?:sleep|receive)(?::|\((?:[^,()]|\([^()]*\))*,)/u.test(codeOf(handle))
}
