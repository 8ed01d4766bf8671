#!/usr/bin/env node
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import process from 'node:process'
import { createInterface } from 'node:readline/promises'

// Other users of the machine see command lines, and there may be a password in this one: before anything else is loaded.
process.title = 'litebus'

// KafkaJS sets timers in the past, and Node would tell people who can do nothing about it.
const warn = process.listeners('warning')
process.removeAllListeners('warning')
process.on('warning', (warning) => {
  if (warning.name !== 'TimeoutNegativeWarning') for (const listener of warn) listener(warning)
})

// A reader such as `head` may leave early, which must not end a redrive in the middle.
for (const stream of [process.stdout, process.stderr]) {
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error
  })
}

/** Ctrl+C and Ctrl+D close the prompt without an answer. */
async function ask(question: string): Promise<string | undefined> {
  if (!process.stdin.isTTY) return undefined
  const lines = createInterface({ input: process.stdin, output: process.stderr })
  // Older versions of Node leave the question open then, and newer ones reject it.
  const closed = once(lines, 'close').then(() => undefined)
  const answer = await Promise.race([lines.question(question).catch(() => undefined), closed])
  lines.close()
  return answer
}

async function main(): Promise<number> {
  const { run } = await import('./run.ts')
  // In an install from git the packages have no manifests of their own.
  const manifest = await readFile(new URL('../package.json', import.meta.url), 'utf8').catch(() => '{}')
  const { version = 'unreleased' } = JSON.parse(manifest) as { readonly version?: string }
  return run(process.argv.slice(2), {
    out: (text) => process.stdout.write(`${text}\n`),
    err: (text) => process.stderr.write(`${text}\n`),
    isInteractive: process.stdout.isTTY,
    ask,
    env: process.env,
    version,
  })
}

void main().then((code) => {
  process.exitCode = code
})
