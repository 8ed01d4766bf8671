/** Whether a text begins or ends with white space or an invisible character, as a pasted tenant or key may. */
export function isPadded(text: string): boolean {
  return /^[\s\u200b]|[\s\u200b]$/u.test(text)
}
