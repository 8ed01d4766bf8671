/**
 * Removes the spaces and the pair of quotation marks around an address. Some readers of environment files keep them, such as
 * `docker run --env-file`.
 */
export function unquoted(text: string): string {
  return text
    .trim()
    .replace(/^(["'])(.*)\1$/su, '$2')
    .trim()
}
