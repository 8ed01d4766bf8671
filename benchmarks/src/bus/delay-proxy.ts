import { once } from 'node:events'
import { connect, createServer, type AddressInfo } from 'node:net'

/** Returns the URL of a local proxy that delays each response of a server. */
export async function withDelay(scope: AsyncDisposableStack, url: string, delayMs: number): Promise<string> {
  const address = new URL(url)
  const target = { host: address.hostname, port: Number(address.port), noDelay: true }
  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect(target)
    client.pipe(server)
    server.on('data', (bytes) => setTimeout(() => client.write(bytes), delayMs))
    server.on('error', () => undefined).on('close', () => setTimeout(() => client.destroy(), delayMs))
    client.on('error', () => undefined).on('close', () => server.destroy())
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  scope.defer(() => void proxy.close())
  address.host = `127.0.0.1:${String((proxy.address() as AddressInfo).port)}`
  return address.href
}
