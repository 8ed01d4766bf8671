import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { expect, it } from '@jest/globals'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { openDatabase } from '../arrange.ts'
import { onSources } from '../../../../integration-tests/support/processes/on-sources.ts'

const main = fileURLToPath(new URL('../../src/main.ts', import.meta.url))

interface ProgramRun {
  readonly code: number | null
  readonly text: string
}

/** Runs the program in a process of its own, on a terminal where a person types something, or on a pipe. */
async function runProgram(
  args: readonly string[],
  { env, typed }: { readonly env: Readonly<Record<string, string>>; readonly typed?: string },
): Promise<ProgramRun> {
  const line = [process.execPath, ...onSources, main, ...args]
  const quoted = line.map((word) => `'${word}'`).join(' ')
  const [command = '', ...rest] = typed === undefined ? line : ['script', '-qec', quoted, '/dev/null']
  const child = spawn(command, rest, {
    stdio: ['pipe', 'pipe', 'pipe'],
    env: {
      ...process.env,
      NODE_OPTIONS: '',
      TERM: 'xterm',
      CI: undefined,
      NO_COLOR: undefined,
      FORCE_COLOR: undefined,
      ...env,
    },
  })
  let text = ''
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (part: string) => (text += part))
  if (typed === undefined) child.stdin.end()
  else child.stdin.write(`${typed}\n`)
  const [code] = (await once(child, 'close')) as [number | null]
  return { code, text }
}

await describeWithServices('the litebus program', ['postgres', 'terminal'], () => {
  it.each([
    ['a terminal', '1', 0],
    ['a pipe', undefined, 2],
  ])(
    'does each of its commands on %s',
    async (_, typed, redriven) => {
      await using database = await openDatabase('PostgreSQL', { isMigrated: false })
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
      const redrive = await run('dead-letters', 'redrive', '--all', ...act)
      expect([redrive.code, redrive.text]).toEqual([
        redriven,
        expect.stringContaining(typed === undefined ? 'expected 1 to be typed' : '1 of 1'),
      ])
      if (typed !== undefined) await database.park(1, 'CLOSED')
      const purge = await run('dead-letters', 'purge', '--all', '--reason', 'old')
      expect(purge.code).toBe(redriven)
      expect((await database.storage.inbox.statusCounts()).parked).toBe(typed === undefined ? 1 : 0)
    },
    180_000,
  )
})
