import { release } from './release.ts'

/**
 * The one value of this name in the process, however many copies of a package are loaded: package managers install
 * several versions, and ES modules and CommonJS are separate copies. The first copy creates it for all versions of its major
 * version, so a value whose members or meaning change needs a new name.
 */
export function processWide<T extends object>(name: string, create: () => T): T {
  const key = Symbol.for(`litebus.${String(parseInt(release))}.${name}`)
  if (!Object.hasOwn(globalThis, key)) Object.defineProperty(globalThis, key, { value: create() })
  return Reflect.get(globalThis, key) as T
}
