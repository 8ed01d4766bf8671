import { optional, withDefaults, type OptionShape } from '@litebus/core/adapter'
import type { Host } from './host.ts'
import type { HealthReport } from './probe.ts'

/** Options of {@link healthHandler}. */
export interface HealthHandlerOptions {
  /** Path of the liveness probe. @defaultValue '/health/live' */
  readonly livePath?: string
  /** Path of the readiness probe. @defaultValue '/health/ready' */
  readonly readyPath?: string
  /** Whether the response has the `reason` of each part, which can name addresses and users. @defaultValue false */
  readonly reasons?: boolean
}

const shape: OptionShape<HealthHandlerOptions> = {
  livePath: optional.any('/health/live'),
  readyPath: optional.any('/health/ready'),
  reasons: optional.any(false),
}

/**
 * Serves an orchestrator's probes; returns undefined for any other path. Liveness only requires a response: restarting
 * a process would not fix a database outage. Readiness requires all parts to work, even if degraded.
 */
export function healthHandler(
  host: Pick<Host, 'health'>,
  options: HealthHandlerOptions = {},
): (request: Request) => Promise<Response | undefined> {
  const { livePath, readyPath, reasons } = withDefaults(options, shape)
  const readiness = async (): Promise<Pick<HealthReport, 'status'>> => {
    const report = await host.health()
    const plain = { ...report, parts: report.parts.map((part) => ({ ...part, reason: undefined })) }
    return reasons ? report : plain
  }
  return async ({ url, method }) => {
    const { pathname } = new URL(url)
    if (pathname !== livePath && pathname !== readyPath) return undefined
    if (method !== 'GET' && method !== 'HEAD')
      return new Response(undefined, { status: 405, headers: { allow: 'GET, HEAD' } })
    const report = pathname === livePath ? { status: 'up' as const } : await readiness()
    const init = { status: report.status === 'up' ? 200 : 503, headers: { 'cache-control': 'no-store' } }
    return method === 'HEAD' ? new Response(undefined, init) : Response.json(report, init)
  }
}
