import { registerHooks } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

/**
 * From now on, the benchmarks import the packages of LiteBus from another checkout. Those packages get the `pg` of this
 * checkout, so that a process has one copy of the driver, as an application has.
 */
export function usePackagesOf(checkout: string): void {
  const benchmarks = new URL('..', import.meta.url).href
  const parentURL = pathToFileURL(join(checkout, 'benchmarks/src/main.ts')).href
  registerHooks({
    resolve(specifier, context, next) {
      if (specifier === 'pg') return next(specifier, { ...context, parentURL: import.meta.url })
      const isOwn = specifier.startsWith('@litebus/') && context.parentURL?.startsWith(benchmarks) === true
      return next(specifier, isOwn ? { ...context, parentURL } : context)
    },
  })
}
