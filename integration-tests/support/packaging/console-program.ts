/** A program that serves the console and fetches a page with its assets. `load` is `require` or `await import`. */
export function consoleProgram(load: string, scope: string): string {
  return `
    const { serveConsole } = ${load}('${scope}/console')
    const { defineContract } = ${load}('${scope}/core')
    const { createInbox } = ${load}('${scope}/inbox')
    const { memoryStorage } = ${load}('${scope}/storage-memory')
    const storage = memoryStorage()
    const contract = defineContract({ name: 'order', version: 1 })
    createInbox({ store: storage.inbox, contracts: [contract] }).accept(contract, {}).then(async () => {
      const server = await serveConsole({ storage, actor: 'on-call', permissions: ['view'] })
      const read = async (query) => (await fetch(server.url + query)).text()
      new Function(await read('?asset=script'))
      const hasStyles = (await read('?asset=styles')).includes('color-scheme')
      console.log('styles %s, charts %s', hasStyles, (await read('')).match(/<svg/g).length)
      await server.close()
    })`
}

/** What the program prints. */
export const consoleOutput = 'styles true, charts 3\n'
