import { execFileSync } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { litebus, type Ran } from '../../../packages/cli/test/run-litebus.ts'
import { readPage } from '../readmes/pages.ts'
import { runCommand } from '../services/run-command.ts'

/** The commands in the `sh` blocks of a page, or of its section with this heading, without comments. */
export function commandsOf(page: string, heading?: string): string[] {
  const whole = readPage(page)
  const text =
    heading === undefined ? whole : whole.split(/^## /m).find((one) => one.startsWith(`${heading}\n`))
  if (text === undefined) throw new Error(`expected the heading "${String(heading)}" in ${page}, found none`)
  return [...text.matchAll(/^ *```sh\n([\s\S]*?)^ *```/gm)]
    .flatMap(([, block = '']) => block.replaceAll('\\\n', '').split('\n'))
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'))
}

/** Runs a command line. A shell splits its words, but `litebus` runs in this process. Another program throws if it fails. */
export async function runLine(
  line: string,
  options: { readonly env: Readonly<Record<string, string>>; readonly typed?: string; readonly cwd?: string },
): Promise<Ran> {
  const shell = { env: { PATH: process.env.PATH, ...options.env }, cwd: options.cwd }
  const [, rest, file] = /^litebus (.*?)(?: > ([\w.]+))?$/s.exec(line) ?? []
  if (rest === undefined)
    return { code: 0, out: await runCommand('bash', ['--norc', '-uc', line], shell), err: '' }
  const words = execFileSync('bash', ['--norc', '-uc', `printf '%s\\0' ${rest}`], {
    ...shell,
    encoding: 'utf8',
  })
  const ran = await litebus(words.split('\0').slice(0, -1), options)
  if (file !== undefined) await writeFile(join(options.cwd ?? '', file), `${ran.out}\n`)
  return ran
}
