import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { initSync } from 'jsoncompat'

/**
 * Grows the memory of jsoncompat in one step. Each comparison leaks, so that hundreds of them grow it in thousands of steps,
 * and each step can cause a full garbage collection. Unused pages cost nothing.
 */
export function reserveComparisonMemory(): void {
  const bytes = 2 ** 30
  const path = createRequire(import.meta.url).resolve('jsoncompat/jsoncompat_wasm_bg.wasm')
  const wasm = initSync({ module: readFileSync(path) })
  wasm.__wbindgen_free(wasm.__wbindgen_malloc(bytes, 1), bytes, 1)
}
