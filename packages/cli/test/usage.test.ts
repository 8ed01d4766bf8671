import { describe, expect, it } from '@jest/globals'
import { litebus } from './run-litebus.ts'

describe('litebus', () => {
  it('names the options for connections in the help of a command', async () => {
    expect((await litebus(['dead-letters', 'redrive', '--help'])).out).toMatch(
      /--application[\s\S]*--database/,
    )
  })

  it('has an example that it accepts in the help of each changing command', async () => {
    const paths: string[][] = [[]]
    const changing: string[] = []
    for (const path of paths) {
      const { out } = await litebus([...path, '--help'])
      for (const [, name = ''] of out.matchAll(/^ {2}([a-z][a-z-]+) /gmu))
        if (name !== 'help' && name !== 'litebus') paths.push([...path, name])
      if (!/^ {2}--(?:reason|sql) /mu.test(out)) continue
      changing.push(path.join(' '))
      const [, example = ''] = /^Example:\n {2}litebus (.*)/mu.exec(out) ?? []
      const args = [...example.matchAll(/'([^']*)'|\S+/gu)].map(([word, quoted = word]) => quoted)
      expect(args.slice(0, path.length)).toEqual(path)
      // Only the parser of the command line prints this.
      expect((await litebus(args)).err).not.toContain('See litebus help')
    }
    expect(changing).toEqual(expect.arrayContaining(['signal', 'migrate', 'dead-letters purge']))
  })
})

describe('litebus, used wrongly,', () => {
  const uses: readonly (readonly [string, readonly string[], RegExp])[] = [
    ['an unknown command', ['statsu'], /unknown command 'statsu'[\s\S]*Did you mean status/],
    ['an unknown option', ['status', '--josn'], /unknown option '--josn'[\s\S]*Did you mean --json/],
    ['no database', ['status'], /expected a database, found none: pass --database/],
    ['a number that is none', ['dead-letters', 'list', '--limit', 'x'], /expected a whole number/],
    [
      'a file that is not there',
      ['--config', '/nowhere.json', 'status'],
      /expected a file at \/nowhere.json/,
    ],
    [
      'a queue without a broker',
      ['--database', 'postgres://a@127.0.0.1:1/b', 'dead-letters', '--queue', 'q', 'groups'],
      /expected a broker for --queue/,
    ],
    [
      'offsets without a partition',
      ['--database', 'postgres://a@127.0.0.1:1/b', 'dead-letters', 'list', '--offsets', '1-5'],
      /expected --offsets as partition:first-last/,
    ],
    [
      'a number for a time',
      ['--database', 'postgres://a@127.0.0.1:1/b', 'dead-letters', 'purge', '--all', '--from', '7'],
      /expected --from to be a time such as/,
    ],
    [
      'a time that is none',
      ['--database', 'postgres://a@127.0.0.1:1/b', 'dead-letters', 'list', '--from', 'noon'],
      /expected --from to be a time such as/,
    ],
  ]
  it.each(uses)('%s is answered with what to do', async (_, args, message) => {
    const { code, err } = await litebus(args)
    expect([code, err]).toEqual([2, expect.stringMatching(message)])
  })

  it('names no password of a database that cannot be reached', async () => {
    const { code, err, out } = await litebus(['--database', 'postgres://a:hunter2@127.0.0.1:1/b', 'status'])
    expect([code, err]).toEqual([1, expect.stringContaining('ECONNREFUSED')])
    expect(err + out).not.toContain('hunter2')
  })

  it('does not take a database that cannot be read for one without dead letters', async () => {
    const args = ['--database', 'postgres://a@127.0.0.1:1/b', 'dead-letters', 'groups']
    expect(await litebus(args)).toMatchObject({ code: 1, out: '' })
  })

  it('repeats no password that was typed at the wrong place', async () => {
    const { err } = await litebus(['status', 'postgres://a:hunter2@db/x'])
    expect(err).toContain('//***@db')
    expect(err).not.toContain('hunter2')
  })
})
