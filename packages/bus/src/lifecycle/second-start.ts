import { env } from 'node:process'
import type { Logger } from '@litebus/core'
import { type ServiceInstance, processWide } from '@litebus/core/adapter'

/** Global, since a hot reload can load this module anew. Host and pid would not do: a restarted container keeps both. */
const running = processWide('runningInstances', () => new Set<string>())

/** Counts a bus as running in this process until `stopping` aborts, and warns if a peer here has the same handlers. */
export function warnOfSecondStart(
  own: ServiceInstance,
  peers: readonly ServiceInstance[],
  { stopping, logger }: { readonly stopping: AbortSignal; readonly logger: Logger },
): void {
  // Tests start replicas in one process on purpose.
  if (env['NODE_ENV'] === 'test') return
  if (stopping.aborted || running.has(own.id)) return
  running.add(own.id)
  stopping.addEventListener('abort', () => running.delete(own.id))
  if (peers.some((peer) => running.has(peer.id) && competes(own, peer)))
    logger.warn(
      'this process has started the service twice, so after a hot reload old handlers keep taking messages: keep the bus on globalThis, and call its stop() when you start the next',
      { service: own.service },
    )
}

function competes(a: ServiceInstance, b: ServiceInstance): boolean {
  return (
    a.handles.some((name) => b.handles.includes(name)) &&
    (a.groups ?? []).some((group) => b.groups?.includes(group))
  )
}
