import { optional, withDefaults, type OptionShape } from '@litebus/core/adapter'
import type { Host } from './host.ts'

/** Options of {@link healthHandler}. */
export interface HealthHandlerOptions {
  /** Path of the liveness probe. @defaultValue '/health/live' */
  readonly livePath?: string
  /** Path of the readiness probe. @defaultValue '/health/ready' */
  readonly readyPath?: string
}

const shape: OptionShape<HealthHandlerOptions> = {
  livePath: optional.any('/health/live'),
  readyPath: optional.any('/health/ready'),
}

/**
 * Serves an orchestrator's probes; returns undefined for any other path. Liveness only requires a response: restarting
 * a process would not fix a database outage. Readiness requires all parts to work, even if degraded.
 */
export function healthHandler(
  host: Pick<Host, 'health'>,
  options: HealthHandlerOptions = {},
): (request: Request) => Promise<Response | undefined> {
  const { livePath, readyPath } = withDefaults(options, shape)
  return async ({ url, method }) => {
    const { pathname } = new URL(url)
    if (pathname !== livePath && pathname !== readyPath) return undefined
    if (method !== 'GET' && method !== 'HEAD')
      return new Response(undefined, { status: 405, headers: { allow: 'GET, HEAD' } })
    const report = pathname === livePath ? { status: 'up' as const } : await host.health()
    const init = { status: report.status === 'up' ? 200 : 503, headers: { 'cache-control': 'no-store' } }
    return method === 'HEAD' ? new Response(undefined, init) : Response.json(report, init)
  }
}
