import { startKafkaNode, startPostgresNode, startRabbitNode } from '@litebus/integration-tests/services'
import { childrenOf } from '../harness/process-cpu.ts'
import type { Case } from './cases.ts'

/** A server on 127.0.0.1 that only this run uses. Its data is deleted with it. */
export interface Server {
  readonly url: string
  readonly pids: readonly number[]
}

type Start = () => Promise<AsyncDisposable & { readonly url: string }>

export function startDatabase(scope: AsyncDisposableStack): Promise<Server> {
  return startServer(scope, () => startPostgresNode({ settings: { fsync: 'on' } }))
}

/** The PostgreSQL transport has no server of its own. */
export async function startBroker(scope: AsyncDisposableStack, broker: Case['broker']): Promise<Server> {
  if (broker === 'postgres') return { url: '', pids: [] }
  return startServer(scope, broker === 'kafka' ? startKafkaNode : startRabbitNode)
}

/** Its processes are the children that appear during the call, so nothing else may start at the same time. */
async function startServer(scope: AsyncDisposableStack, start: Start): Promise<Server> {
  const earlier = childrenOf(process.pid)
  const { url } = scope.use(await start())
  return { url, pids: childrenOf(process.pid).filter((pid) => !earlier.includes(pid)) }
}
