#!/usr/bin/env node
import { readFile } from 'node:fs/promises'
import process from 'node:process'
import { createInterface } from 'node:readline'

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
function ask(question: string): Promise<string | undefined> {
  if (!process.stdin.isTTY) return Promise.resolve(undefined)
  const lines = createInterface({ input: process.stdin, output: process.stderr })
  return new Promise((resolve) => {
    lines.once('close', resolve)
    lines.question(question, (answer) => {
      resolve(answer)
      lines.close()
    })
  })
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
