import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, expect, it } from '@jest/globals'
import { closure } from '../../../support/packaging/install-consumer.ts'
import { createInstalledProject, userEnvironment } from '../../../support/packaging/installed-project.ts'
import { packPackages } from '../../../support/packaging/pack-packages.ts'
import { readPage, root } from '../../../support/readmes/pages.ts'
import { readExamples } from '../../../support/readmes/read-examples.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { freePort } from '../../../support/services/free-port.ts'
import { eventually } from '../../../support/services/index.ts'
import { runCommand } from '../../../support/services/run-command.ts'

const guide = 'docs/guides/development.md'
const tools = [
  'next@16.5.3',
  'react@19.3.1',
  'react-dom@19.3.1',
  'typescript@6.0.3',
  '@types/node@26',
  '@types/react@19',
  'vitest@5.1.2',
  '@electric-sql/pglite-socket@0.3.4',
]
const next = 'node_modules/next/dist/bin/next'
const cwd = await mkdtemp(join(tmpdir(), 'litebus-development-'))
const env = {
  ...userEnvironment,
  NODE_ENV: undefined,
  NEXT_TELEMETRY_DISABLED: '1',
  NODE_OPTIONS: `--require=${join(cwd, 'offline.cjs')}`,
}
const shell = (command: string) => runCommand('sh', ['-c', command], { cwd, env, timeoutMs: 200_000 })

async function write(name: string, text: string): Promise<void> {
  await mkdir(dirname(join(cwd, name)), { recursive: true })
  await writeFile(join(cwd, name), text)
}
async function edit(name: string, before: string | RegExp, after: string): Promise<void> {
  await write(name, (await readFile(join(cwd, name), 'utf8')).replace(before, after))
}

beforeAll(async () => {
  const own = closure(['@litebus/bus', '@litebus/storage-postgres'], await packPackages(join(cwd, 'vendor')))
  await createInstalledProject(cwd, [...own.map(({ tarball }) => tarball), 'pg', ...tools])
  for (const { name, code } of await readExamples(join(root, guide), '.')) await write(`${name}.ts`, code)
  // Next.js would look for updates.
  await write('offline.cjs', "globalThis.fetch = () => Promise.reject(new Error('offline'))")
  const compilerOptions = {
    strict: true,
    allowImportingTsExtensions: true,
    moduleResolution: 'bundler',
    module: 'esnext',
  }
  await write('tsconfig.json', JSON.stringify({ compilerOptions, include: ['app', 'lib'] }))
}, 400_000)
afterAll(() => rm(cwd, { recursive: true, force: true }), 120_000)

it('the PGlite recipe handles concurrent messages, and keeps its data', async () => {
  const command = String(/^npx pglite-server.*/m.exec(readPage(guide))).replace(
    '5433',
    String(await freePort()),
  )
  expect(await shell(command)).toMatch(/visit 1\n.*visit 2\n.*visit 3\n/s)
  expect(await shell(command)).toMatch(/visit (?![123]\n)\d+/)
}, 400_000)

it("a test bus works under Vitest's fake timers, even if they are on before it loads", async () => {
  await write('scenario.ts', readPage('integration-tests/fixtures/fake-timers/scenario.ts'))
  const header = "import { it, vi } from 'vitest'\n"
  const load = "const { runScenario } = await import('./scenario.ts')\n"
  const [fake, run] = ['vi.useFakeTimers()\n', "it('runs', runScenario, 30_000)"]
  await write('after.test.ts', header + load + fake + run)
  await write('before.test.ts', header + fake + load + run)
  expect(await shell('npx vitest run')).toContain('2 passed')
}, 200_000)

await describeWithServices('the Next.js recipe', ['postgres'], ({ postgres }) => {
  async function serve(mode: 'dev' | 'start', DATABASE_URL: string) {
    const port = String(await freePort())
    const child = spawn(process.execPath, [next, mode, '-H', '127.0.0.1', '-p', port], {
      cwd,
      env: { ...env, DATABASE_URL },
    })
    const closed = once(child, 'close')
    let output = ''
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => (output += text))
    const greet = async () =>
      (await fetch(`http://127.0.0.1:${port}/greet`, { method: 'POST', body: 'Ann' })).text()
    return {
      greet,
      output: () => output,
      /** Sends requests until an answer or the log has the text. */
      shows: (text: string) =>
        eventually(
          async () => {
            expect((await greet().catch(String)).slice(0, 200) + output).toContain(text)
          },
          { expectation: text, timeoutMs: 60_000 },
        ),
      async [Symbol.asyncDispose]() {
        child.kill()
        await closed
      },
    }
  }

  it('builds without a database, and runs', async () => {
    await shell(`node ${next} build`)
    await using database = await postgres.createDatabase()
    await using server = await serve('start', database.url)
    await server.shows('Hello, Ann')
    expect(server.output()).not.toContain('twice')
  }, 400_000)

  it('runs only the new handler after each edit, and gets a warning without its stop', async () => {
    await using database = await postgres.createDatabase()
    await using server = await serve('dev', database.url)
    for (const word of ['Hello', 'Hi', 'Welcome']) {
      await edit('lib/handlers.ts', /`\w+/, `\`${word}`)
      await server.shows(`${word}, Ann`)
      for (const answer of await Promise.all(Array.from({ length: 12 }, server.greet)))
        expect(answer).toContain(`${word}, Ann`)
    }
    expect(server.output()).not.toContain('twice')
    await edit('lib/bus.ts', /await previous.*/, '')
    await server.shows('started the service twice')
  }, 400_000)
})
