import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { onSources } from './on-sources.ts'

const main = fileURLToPath(new URL('../../../packages/cli/src/main.ts', import.meta.url))

/** Runs the CLI in a process of its own, as a build does. */
export function runCli(args: readonly string[], env: Record<string, string> = {}) {
  return new Promise<{ code: unknown; out: string; err: string }>((resolve) => {
    const options = { env: { ...process.env, ...env } }
    execFile(process.execPath, [...onSources, main, ...args], options, (error, out, err) => {
      resolve({ code: error?.code ?? 0, out, err })
    })
  })
}
