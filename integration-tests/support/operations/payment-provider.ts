import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'

/**
 * A payment provider on a local HTTP server, which books one charge for each idempotency key. While it is down, it answers 503.
 * But it still books an order with `lost` in its name, and then answers 504, as a gateway in front of it would.
 *
 * A known key with another amount books nothing. `onChange` says whether it gets a refusal or the first answer.
 */
export async function startPaymentProvider(onChange: 'refuses' | 'returns its first answer' = 'refuses') {
  const charges = new Map<string, { order: string; cents: number; isRefunded?: true }>()
  const standing = (order: string) =>
    [...charges].filter(([, one]) => one.order === order && one.isRefunded !== true)
  const server = createServer((request, response) => {
    const order = decodeURIComponent(String(request.url).slice(1))
    const isBooked = provider.isUp || order.includes('lost')
    const [key, cents] = [String(request.headers['idempotency-key']), Number(request.headers['cents'])]
    if (isBooked && !charges.has(key)) charges.set(key, { order, cents })
    const status = onChange === 'refuses' && charges.get(key)?.cents !== cents ? 400 : 200
    response.writeHead(provider.isUp ? status : isBooked ? 504 : 503).end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const provider = {
    isUp: true,
    async charge(order: string, key: string, cents = 100): Promise<void> {
      const { ok, status } = await fetch(`http://127.0.0.1:${String(port)}/${encodeURIComponent(order)}`, {
        method: 'POST',
        headers: { 'idempotency-key': key, cents: String(cents) },
      })
      if (!ok) throw Object.assign(new Error(`the provider has answered ${String(status)}`), { status })
    },
    hasBooked: (key: string) => charges.has(key),
    /** The provider still remembers the key. */
    refund(key: string): void {
      const charge = charges.get(key)
      if (charge !== undefined) charge.isRefunded = true
    },
    /** Includes the charges that were refunded. */
    keysOf: (order: string) => [...charges].flatMap(([key, one]) => (one.order === order ? key : [])),
    chargesOf: (order: string) => standing(order).length,
    ledgerOf: (order: string) => standing(order).map(([key, { cents }]) => ({ key, cents })),
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  }
  return provider
}
