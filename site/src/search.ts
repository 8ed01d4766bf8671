/* VitePress sends these functions to the browser as text, so they cannot refer to anything outside themselves. */

/** Lets "retry" find "Retries", and "jobs" find "job". */
export const singular = (term: string): string =>
  term
    .toLowerCase()
    .replace(/(?<=...)ies$/, 'y')
    .replace(/(?<=..[^su])s$/, '')

/** Ranks the section that explains a term above the sections that mention it. */
export function weightOf(id: string, term: string, fields?: Record<string, unknown>): number {
  const { title, titles } = fields as { title: string; titles: string[] }
  const heading = title.replace(/<[^>]*>/g, '')
  if (id.includes('/api/'))
    return /[a-z][A-Z]/.test(heading) && heading.toLowerCase() === `${term}()` ? 2 : 0.3
  if (/\/(?:contributing|decisions|repository|upgrading)\//.test(id) || titles[0] === 'LiteBus manual')
    return 0.3
  if (id.includes('/reference/rules/')) return 0.6
  if (titles.length === 0 && heading.toLowerCase().includes(term.replace(/y$/, ''))) return 2.2
  return /\/(?:choosing|reference)\//.test(id) ? 0.6 : 1
}
