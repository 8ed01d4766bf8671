import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { expect, it } from '@jest/globals'
import { openDatabase } from '../arrange.ts'
import { litebus } from '../run-litebus.ts'

const main = fileURLToPath(new URL('../../src/main.ts', import.meta.url))

/** The commands that a page shows. */
async function commandsOf(page: string): Promise<readonly string[]> {
  const text = await readFile(new URL(page, import.meta.url), 'utf8')
  return /```sh runnable\n([\s\S]*?)```/.exec(text)?.[1]?.trim().split('\n') ?? []
}

/** Splits a line as a shell does, as far as the README needs it. */
const wordsOf = (line: string): readonly string[] =>
  [...line.matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, word = '']) => quoted ?? word)

it.each([
  ['its README', '../../README.md', 8],
  ['the page on operation', '../../../../docs/how-to/operate.md', 6],
])('does what %s shows', async (_, page, least) => {
  const commands = await commandsOf(page)
  const migrates = commands.includes('litebus migrate')
  await using database = await openDatabase({ isMigrated: !migrates })
  const [, url = '', , schema = ''] = database.options
  const env = {
    LITEBUS_DATABASE_URL: url,
    LITEBUS_SCHEMA: schema,
    LITEBUS_APPLICATION_USERS: 'orders',
    USER: 'on-call',
  }
  expect(commands.length).toBeGreaterThanOrEqual(least)
  let ids = migrates ? [] : await database.park(1, 'WAREHOUSE_CLOSED')
  for (const command of commands) {
    const [program, ...args] = wordsOf(command).map((word) =>
      /^01890000-/.test(word) ? (ids[0] ?? word) : word,
    )
    expect(program).toBe('litebus')
    const ran = await litebus(args, { env, typed: '1' })
    expect([command, ran.code, ran.err]).toEqual([command, 0, ran.err])
    if (args[0] === 'migrate') ids = await database.park(1, 'WAREHOUSE_CLOSED')
  }
})

interface ProgramRun {
  readonly code: number | null
  readonly text: string
}

/** Runs the program in a process of its own, on a terminal where a person types something, or on a pipe. */
async function runProgram(
  args: readonly string[],
  { env, typed }: { readonly env: Readonly<Record<string, string>>; readonly typed?: string },
): Promise<ProgramRun> {
  const line = [process.execPath, '--conditions=@litebus/source', main, ...args]
  const quoted = line.map((word) => `'${word}'`).join(' ')
  const [command = '', ...rest] = typed === undefined ? line : ['script', '-qec', quoted, '/dev/null']
  const child = spawn(command, rest, {
    stdio: ['pipe', 'pipe', 'pipe'],
    env: { ...process.env, NODE_OPTIONS: '', TERM: 'xterm', CI: undefined, NO_COLOR: undefined, ...env },
  })
  let text = ''
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (part: string) => (text += part))
  if (typed === undefined) child.stdin.end()
  else child.stdin.write(`${typed}\n`)
  const [code] = (await once(child, 'close')) as [number | null]
  return { code, text }
}

it.each([
  ['a terminal', '1', 0],
  ['a pipe', undefined, 2],
])(
  'does each of its commands on %s',
  async (_, typed, redriven) => {
    await using database = await openDatabase({ isMigrated: false })
    const [, url = '', , schema = ''] = database.options
    const env = {
      LITEBUS_DATABASE_URL: url,
      LITEBUS_SCHEMA: schema,
      LITEBUS_APPLICATION_USERS: 'orders',
      USER: 'on-call',
    }
    const run = (...args: readonly string[]): Promise<ProgramRun> =>
      runProgram(args, { env, ...(typed === undefined ? {} : { typed }) })
    expect(await run('migrate')).toMatchObject({ code: 0 })
    const [id = ''] = await database.park(1, 'CLOSED')
    const looks = await Promise.all([
      run('status'),
      run('dead-letters', 'groups'),
      run('dead-letters', 'list'),
      run('dead-letters', 'show', id),
    ])
    expect(looks.map(({ code }) => code)).toEqual([0, 0, 0, 0])
    for (const { text } of looks.slice(0, 3)) expect(text.includes('\u001b[1m')).toBe(typed !== undefined)
    expect(looks[0].text.includes('\u001b[31m')).toBe(typed !== undefined)
    expect(looks[3].text).toContain('CLOSED')
    // Nobody types a count into a pipe.
    const act = ['--reason', 'open', '--watch', '0']
    const redrive = await run('dead-letters', 'redrive', ...act)
    expect([redrive.code, redrive.text]).toEqual([
      redriven,
      expect.stringContaining(typed === undefined ? 'expected 1 to be typed' : '1 of 1'),
    ])
    if (typed !== undefined) await database.park(1, 'CLOSED')
    const purge = await run('dead-letters', 'purge', '--reason', 'old')
    expect(purge.code).toBe(redriven)
    expect((await database.storage.inbox.statusCounts()).parked).toBe(typed === undefined ? 1 : 0)
  },
  60_000,
)
