import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, describe, expect, it } from '@jest/globals'
import { runCli } from '../../../support/processes/run-cli.ts'

const pathOf = (path: string) => fileURLToPath(new URL(path, import.meta.url))
const check = (flags: string[], env = {}) =>
  runCli(['check-workflows', pathOf('../../../fixtures/careless-release.ts'), ...flags], env)

describe('litebus check-workflows', () => {
  it('prints only its report, passes on what the module prints while it loads, and drops what a replay prints', async () => {
    const { code, out, err } = await check(['--json', '--middleware', '--strict'])
    expect([code, JSON.parse(out)]).toMatchObject([3, { jobs: 2, conflicts: 0 }])
    expect(err).toMatch(/^loading\n\{.*"msg":"logging"\}\n$/u)
  })

  it('fails for a job that it cannot check, also without --strict, and says why', async () => {
    expect(await check(['--middleware'])).toMatchObject({
      code: 3,
      out: expect.stringMatching(/Move that work into a step.*unchecked: 1\./su),
    })
  })

  it('drops the sends and timers of the module, and says so once', async () => {
    const { code, out, err } = await check(['--middleware'], { END: 'send' })
    expect([code, out]).toEqual([3, expect.stringContaining('Jobs: 2,')])
    expect(err.match(/sends and timers of the module are dropped/gu)).toHaveLength(1)
  })

  it.each([
    ['run', 2, 'awaits bus.run()'],
    ['hang', 2, 'an await that does not end'],
    ['transaction', 2, 'expected no transaction'],
    ['sendInTransaction', 2, 'expected no transaction'],
    ['exit', 1, 'has ended the process'],
  ])('says why it cannot check a module that ends with %s', async (END, code, text) => {
    expect(await check([], { END })).toEqual({ code, out: '', err: expect.stringContaining(text) })
  })

  it('checks an initialized NestJS application, and runs none of its jobs', async () => {
    const module = pathOf('../../../../packages/nestjs/test/checked-application.ts')
    expect(await runCli(['check-workflows', module, '--strict'])).toEqual({
      code: 0,
      out: 'Jobs: 2, with conflicts: 0, unchecked: 0.\n',
      err: expect.stringContaining('NestFactory'),
    })
  })
})

const folder = await mkdtemp(join(tmpdir(), 'litebus-modules-'))
afterAll(() => rm(folder, { recursive: true }))

it.each([
  ['late.cjs', 'module.exports = { port: 3000, storage: 1 }', 'to export a storage, found another value'],
  ['none.cjs', 'module.exports = null', 'found no such export'],
  ['alias.ts', "import '@app/storage'", /"@app\/storage".*path alias.*your build produces/u],
  ['alias.cjs', "require('src/storage')", /"src\/storage".*path alias/u],
  ['relative.ts', "import './late'", 'may lack its file extension'],
  ['enum.ts', 'enum Plan { Free }', /an enum.*your build produces/u],
  ['secret.mjs', "throw new TypeError('hunter2')", 'found TypeError: run it with node to see why'],
  ['missing.js', undefined, 'no file at that path'],
])('the CLI tells what it has found in the module %s', async (name, text, expected) => {
  if (text !== undefined) await writeFile(join(folder, name), text)
  const { code, err } = await runCli(['status', '--storage', join(folder, name)])
  expect([code, err]).toEqual([2, expect.not.stringContaining('hunter2')])
  expect(err).toMatch(expected)
})
