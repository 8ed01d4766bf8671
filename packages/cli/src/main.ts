#!/usr/bin/env node
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import process from 'node:process'
import { createInterface } from 'node:readline/promises'

// Hides the command line before anything else loads: it may contain a password, and other users can see it.
process.title = 'litebus'

// A reader such as `head` may close the pipe early, which must not interrupt a redrive.
for (const stream of [process.stdout, process.stderr]) {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error
  })
}

/** Ctrl+C and Ctrl+D close the prompt without an answer. */
async function ask(question: string): Promise<string | undefined> {
  if (!process.stdin.isTTY) return undefined
  const lines = createInterface({ input: process.stdin, output: process.stderr })
  // On close, older Node versions leave the promise of `question` pending, and newer ones reject it.
  const closed = once(lines, 'close').then(() => undefined)
  const answer = await Promise.race([lines.question(question).catch(() => undefined), closed])
  lines.close()
  return answer
}

async function main(): Promise<number> {
  const { run } = await import('./run.ts')
  // A bundled copy has no manifest.
  const manifest = await readFile(new URL('../package.json', import.meta.url), 'utf8').catch(() => '{}')
  const { version = 'unreleased' } = JSON.parse(manifest) as { readonly version?: string }
  return run(process.argv.slice(2), {
    out: (text) => process.stdout.write(`${text}\n`),
    err: (text) => process.stderr.write(`${text}\n`),
    isInteractive: process.stdout.isTTY,
    columns: process.stdout.columns,
    ask,
    env: process.env,
    version,
  })
}

void main().then((code) => {
  process.exitCode = code
  // A module of the application can leave sockets open. Exit once the output is flushed.
  process.stdout.write('', () => process.stderr.write('', () => process.exit()))
})
