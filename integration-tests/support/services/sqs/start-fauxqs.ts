import { buildApp } from 'fauxqs'

export interface SqsServer extends AsyncDisposable {
  readonly url: string
}

/** Starts the emulator in this process, for this machine only: its own start would listen on all interfaces. */
export async function startFauxqs(): Promise<SqsServer> {
  const app = buildApp({ logger: false })
  const url = await app.listen({ port: 0, host: '127.0.0.1' })
  return {
    url,
    async [Symbol.asyncDispose]() {
      // Long polls would hold it up.
      app.server.closeAllConnections()
      await app.close()
    },
  }
}
