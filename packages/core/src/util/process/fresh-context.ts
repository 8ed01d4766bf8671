import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks'

const resourceType = 'LiteBusHandler'

/**
 * Creates an async resource in which every `AsyncLocalStorage` is empty.
 *
 * Node has no API for that. A new resource captures the current context, which need not be empty even while this
 * module loads. For example, an application may load it with `import()` during an HTTP request.
 *
 * So this function clears the context that the resource has captured. Node keeps that context under the symbol
 * `context_frame`. If a runtime does not, the resource keeps the values that were set when this module was loaded.
 */
function createRoot(): AsyncResource {
  const resource = new AsyncResource(resourceType)
  for (const key of Object.getOwnPropertySymbols(resource)) {
    if (key.description === 'context_frame') Reflect.set(resource, key, undefined)
  }
  return resource
}

const root = createRoot()

/**
 * Whether this runtime lets `inFreshContext` clear the `AsyncLocalStorage` values that were set when
 * this module was imported.
 */
export function canClearContext(): boolean {
  const storage = new AsyncLocalStorage<true>()
  const inherited = storage.run(true, createRoot).runInAsyncScope(() => storage.getStore())
  storage.disable()
  return inherited === undefined
}

/**
 * Runs `work` with every `AsyncLocalStorage` empty. A value that `work` sets with `enterWith` reaches neither the
 * caller nor other calls.
 */
export function inFreshContext<T>(work: () => T): T {
  // Without context frames, `enterWith` writes to the current resource, so each call needs its own.
  return root.runInAsyncScope(() => new AsyncResource(resourceType).runInAsyncScope(work))
}
