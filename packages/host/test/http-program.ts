import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { createHost } from '../src/index.ts'

/* Gets SIGTERM during a request that takes far longer than `exitAfterMs`, and never closes its server. */
const server = createServer((_, response) => {
  process.kill(process.pid, 'SIGTERM')
  setTimeout(() => response.end('answered'), 500)
}).listen(0, '127.0.0.1', () => process.stdout.write(String((server.address() as AddressInfo).port)))
await createHost({ parts: [], exitAfterMs: 10 }).run()
