import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks'

const resourceType = 'LiteBusHandler'

/**
 * Node has no API that leaves every `AsyncLocalStorage`, and a snapshot taken here would contain the context of a request
 * that imports this module. So the context that a resource has captured is cleared: Node 24 keeps it under the symbol
 * `context_frame`, Node 22 under one `kResourceStore` per storage. If these change, the context of the import remains.
 */
function createRoot(): AsyncResource {
  const resource = new AsyncResource(resourceType)
  for (const key of Object.getOwnPropertySymbols(resource)) {
    if (key.description === 'context_frame' || key.description === 'kResourceStore')
      Reflect.set(resource, key, undefined)
  }
  return resource
}

const root = createRoot()

/** Whether this runtime lets {@link inFreshContext} leave the context of the import. */
export function canClearContext(): boolean {
  const storage = new AsyncLocalStorage<true>()
  const inherited = storage.run(true, createRoot).runInAsyncScope(() => storage.getStore())
  storage.disable()
  return inherited === undefined
}

/** Runs `work` with every `AsyncLocalStorage` empty. A value that it enters reaches neither its caller nor other calls. */
export function inFreshContext<T>(work: () => T): T {
  // On Node 22, `enterWith` writes to the current resource, so each call needs its own.
  return root.runInAsyncScope(() => new AsyncResource(resourceType).runInAsyncScope(work))
}
