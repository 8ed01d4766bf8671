import { HttpError } from './errors.ts'

/**
 * Refuses cross-site requests. Browsers send `Sec-Fetch-Site` only over HTTPS and to localhost; elsewhere `Origin` is
 * compared with the host, which a proxy may have rewritten.
 */
export function requireSameOrigin({ headers, url }: Request, origins: readonly string[]): void {
  const site = headers.get('sec-fetch-site')
  if (site === 'same-origin') return
  if (site !== null) throw new HttpError(403, 'Changes are accepted only from the pages of this console.')
  const origin = headers.get('origin') ?? 'none'
  const host = headers.get('host') ?? new URL(url).host
  const forwarded = headers.get('x-forwarded-host')?.split(',')[0]?.trim()
  const from = URL.parse(origin)?.host
  if (origins.includes(origin) || (from !== undefined && [host, forwarded].includes(from))) return
  throw new HttpError(
    403,
    `Expected the Origin of this console, found ${origin}. Behind a proxy, forward X-Forwarded-Host or set the "origins" option.`,
  )
}
