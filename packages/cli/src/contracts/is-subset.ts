import { readFile } from 'node:fs/promises'
import { portionsOf } from '@litebus/processing/internal'
import { notInstalled } from '../on-demand.ts'
import { UsageError } from '../usage-error.ts'
import type { Schema } from './read-schema.ts'

/** Whether `reader` provably accepts every value of `writer`. Undefined if the schemas are not supported. */
export type IsSubset = (writer: Schema, reader: Schema) => boolean | undefined

type Pair = Parameters<IsSubset>

/** A call of jsoncompat 0.4 takes several milliseconds however small its schemas are, and leaks 0.7 MB. */
const maxCalls = 2000
const pairsPerCall = 128
/** The leak would grow its memory in thousands of steps, each of which can cause a full garbage collection. Unused pages cost nothing. */
const reservedBytes = 2 ** 30

/** Runs a pure `check`. The first run assumes that every answer is yes, so that its questions can be asked in batches. */
export async function withIsSubset<T>(check: (isSubset: IsSubset) => T): Promise<T> {
  const areSubsets = await loadLibrary()
  const questions = new Map<string, Pair>()
  const assumed = check((...pair) => {
    questions.set(JSON.stringify(pair), pair)
    return true
  })
  const answers = new Map<string, boolean | undefined>()
  const ask = (pairs: readonly Pair[]): void => {
    const answer = areSubsets(pairs)
    if (answer === true || pairs.length === 1)
      for (const pair of pairs) answers.set(JSON.stringify(pair), answer)
    else portionsOf(pairs, pairs.length <= 8 ? 1 : Math.ceil(pairs.length / 4)).forEach(ask)
  }
  portionsOf(questions.values(), pairsPerCall).forEach(ask)
  if ([...answers.values()].every(Boolean)) return assumed
  return check((...pair) => {
    const key = JSON.stringify(pair)
    if (!answers.has(key)) ask([pair])
    return answers.get(key)
  })
}

/** Returns a function that compares many pairs at once, as the optional properties of two objects. */
async function loadLibrary(): Promise<(pairs: readonly Pair[]) => boolean | undefined> {
  const library = await import('jsoncompat').catch(notInstalled('jsoncompat'))
  // A static import would collide with the banner that ESM bundles need for pg.
  const { createRequire } = await import('node:module')
  // Its default loader calls fetch, which cannot read files in Node.
  const path = createRequire(import.meta.url).resolve('jsoncompat/jsoncompat_wasm_bg.wasm')
  const wasm = library.initSync({ module: await readFile(path) })
  let calls = 0
  return (pairs) => {
    if ((calls += 1) > maxCalls)
      throw new UsageError(
        `expected at most ${String(maxCalls)} comparisons of differing schemas, found more: check fewer files at once`,
      )
    if (wasm.memory.buffer.byteLength < reservedBytes)
      wasm.__wbindgen_free(wasm.__wbindgen_malloc(reservedBytes, 1), reservedBytes, 1)
    const side = (index: 0 | 1): string =>
      JSON.stringify({
        type: 'object',
        properties: Object.fromEntries(pairs.map((pair) => pair[index]).entries()),
      })
    try {
      return library.check_compat(side(0), side(1), 'deserializer')
    } catch {
      return undefined
    }
  }
}
