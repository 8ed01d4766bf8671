const securityHeaders = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
  'x-content-type-options': 'nosniff',
  'cross-origin-resource-policy': 'same-origin',
  // With `no-referrer`, forms would send `Origin: null`.
  'referrer-policy': 'same-origin',
  'cache-control': 'no-store',
}

/** Creates a response with the security headers. */
export function respond(
  status: number,
  type: string,
  body: string,
  headers: Record<string, string> = {},
): Response {
  return new Response(body, {
    status,
    headers: { ...securityHeaders, 'content-type': `${type}; charset=utf-8`, ...headers },
  })
}
