import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'

/**
 * A payment provider on a local HTTP server, which books one charge for each idempotency key. While it is down, it answers 503.
 * But it still books an order with `lost` in its name, and then answers 504, as a gateway in front of it would.
 */
export async function startPaymentProvider() {
  const charges = new Map<string, string>()
  const server = createServer((request, response) => {
    const order = decodeURIComponent(String(request.url).slice(1))
    const isBooked = provider.isUp || order.includes('lost')
    if (isBooked) charges.set(String(request.headers['idempotency-key']), order)
    response.writeHead(provider.isUp ? 200 : isBooked ? 504 : 503).end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const provider = {
    isUp: true,
    async charge(order: string, key: string): Promise<void> {
      const { ok, status } = await fetch(`http://127.0.0.1:${String(port)}/${encodeURIComponent(order)}`, {
        method: 'POST',
        headers: { 'idempotency-key': key },
      })
      if (!ok) throw Object.assign(new Error(`the provider has answered ${String(status)}`), { status })
    },
    hasBooked: (key: string) => charges.has(key),
    refund: (key: string) => charges.delete(key),
    chargesOf: (order: string) => [...charges.values()].filter((one) => one === order).length,
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  }
  return provider
}
