import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { litebus, type Ran } from './run-litebus.ts'

/** Runs a command with a module that exports this value as `transport`, or under another name. */
export async function withModule(value: unknown, args: readonly string[], name = 'transport'): Promise<Ran> {
  const folder = await mkdtemp(join(tmpdir(), 'litebus-transport-'))
  const path = join(folder, 'transport.mjs')
  Reflect.set(globalThis, path, value)
  try {
    await writeFile(path, `export const ${name} = globalThis[${JSON.stringify(path)}]`)
    return await litebus([...args, `--${name}`, path])
  } finally {
    Reflect.deleteProperty(globalThis, path)
    await rm(folder, { recursive: true })
  }
}

interface Verified {
  readonly ok: boolean
  readonly resources: readonly { readonly kind: string; readonly name: string }[]
  readonly checks: readonly { readonly name: string; readonly status: string; readonly detail: string }[]
  readonly left: readonly { readonly name: string; readonly reason: string }[]
}

/** The result of `verify --json`, with the details of the failed checks by name. */
export function verified(ran: Ran): Ran & Verified & { readonly failed: Record<string, string> } {
  if (ran.out === '') throw new Error(ran.err)
  const report = JSON.parse(ran.out) as Verified
  const failed = report.checks.filter(({ status }) => status === 'failed')
  return { ...ran, ...report, failed: Object.fromEntries(failed.map(({ name, detail }) => [name, detail])) }
}
