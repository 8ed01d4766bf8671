import { startKafkaNode } from '../services/kafka/start-kafka-cluster.ts'
import { startTcpProxy, type ServiceNode, type TcpProxy } from '../services/index.ts'
import { freePort } from '../services/free-port.ts'

/** A Kafka node that advertises a proxy, for clients whose sockets a test cannot access. */
export interface ProxiedNode extends AsyncDisposable {
  /** The node; its URL bypasses the proxy. */
  readonly node: ServiceNode
  /** Bootstrap address that keeps all connections of a client on the proxy. */
  readonly address: string
  /** The proxy of those connections. */
  readonly proxy: TcpProxy
}

/** Starts both. */
export async function startProxiedNode(): Promise<ProxiedNode> {
  await using starting = new AsyncDisposableStack()
  const port = await freePort()
  const proxy = starting.use(await startTcpProxy({ port }))
  const node = starting.use(await startKafkaNode({ proxied: { port, advertised: proxy.port } }))
  const started = starting.move()
  return {
    node,
    proxy,
    address: `127.0.0.1:${String(proxy.port)}`,
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  }
}
